import path from "node:path";
import type { InstalledChart } from "../../../../catalog";
import { textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { chartModel } from "../../../../lab/kubernetes/models";
import type { ChartModel } from "../../../../lab/kubernetes/models/model";
import { renderModel } from "../../../../lab/kubernetes/models/render";
import { compareDefinition, compareObjects, idOf, isDefinition } from "./objects";
import type { Declared } from "./program";
import {
  compareEntry,
  compareImages,
  ignoredValues,
  imagesOf,
  type RealRelease,
  render,
} from "./release";
import { newResult, type Result } from "./report";
import { type ChartSource, type Fetching, getChart, getDefinitions, isPinned } from "./sources";
import { defines, groupOf, Validator } from "./validation";

export interface ChartCheck extends Fetching {
  readonly charts: readonly InstalledChart[];
  /** Whether these are all charts, so that each custom resource must have its definition in one. */
  readonly isEverything: boolean;
  /** Runs the program. */
  readonly declared: () => Promise<Declared>;
  readonly progress: (step: string) => void;
}

/** A chart during its check. */
interface Subject {
  readonly entry: InstalledChart;
  readonly result: Result;
  readonly source: ChartSource | undefined;
  /** Its real objects. */
  readonly objects: ApiObject[];
  /** The objects of its model in the lab. */
  readonly modelled: ApiObject[];
  /** Whether `objects` has all its definitions. */
  isComplete: boolean;
}

/** Talos creates the definition of its service accounts. */
const groupsWithoutChart = /^([^.]*|.*\.k8s\.io|talos\.dev)$/;

async function get(entry: InstalledChart, fetching: Fetching): Promise<Subject> {
  const result = newResult(`${entry.name} ${entry.version}`);
  const missing = (error: unknown): undefined => void result.gaps.add(messageOf(error));
  const [source, ...definitions] = await Promise.all([
    getChart(entry, fetching).catch(missing),
    ...(entry.definitionUrls ?? []).map((url) =>
      getDefinitions(url.replace("{version}", entry.version), fetching).catch(missing),
    ),
  ]);
  const isComplete = result.gaps.size === 0;
  if (source !== undefined && !isPinned(entry, source)) {
    result.gaps.add(
      `compared with another version: expected ${entry.version}, got ${source.version}. Fix: put ${entry.version} into the folder`,
    );
  }
  const objects = definitions.flatMap((one) => one ?? []);
  return { entry, result, source, objects, modelled: [], isComplete };
}

const modelOf = (entry: InstalledChart): ChartModel => ({
  entry,
  extras: chartModel(entry.name)?.extras ?? {},
});

async function compareRelease(subject: Subject, release: RealRelease): Promise<readonly string[]> {
  const rendered = await render(release);
  subject.objects.push(...rendered);
  for (const { image } of imagesOf(rendered)) subject.result.images.add(image);
  const modelled = renderModel(modelOf(subject.entry), release);
  subject.modelled.push(...modelled);
  // The lab installs a chart of this checkout as it is.
  if (path.isAbsolute(subject.entry.chart)) return [];
  return [
    ...compareObjects(modelled, rendered),
    ...ignoredValues(release, rendered),
    ...(await compareImages(release, rendered)),
  ];
}

async function compareChart(
  subject: Subject,
  declared: Declared,
  check: ChartCheck,
): Promise<void> {
  const { entry, source, result } = subject;
  if (source === undefined) return;
  const add = (lines: readonly string[]): void => {
    for (const line of lines) result.differences.add(line);
  };
  const releases = declared.releases.filter(
    ({ name, namespace }) => name === entry.release && namespace === entry.namespace,
  );
  if (releases.length === 0) {
    subject.isComplete = false;
    result.gaps.add(
      "no stack installs it. Fix: enable it in the feature's example, or in tests/drills/conformance/charts/stacks.ts",
    );
  }
  add(compareEntry(entry, source));
  const valuesFile = path.join(check.directory, "values.json");
  for (const release of releases) {
    try {
      add(
        await compareRelease(subject, {
          ...release,
          entry,
          source,
          valuesFile,
          signal: check.signal,
        }),
      );
    } catch (error) {
      check.signal.throwIfAborted();
      subject.isComplete = false;
      const message = messageOf(error);
      if (message.includes("missing in charts/ directory")) {
        result.gaps.add(`${message}. Fix: helm dependency build ${source.directory}`);
      } else add([`cannot be rendered with the program's values: ${message}`]);
    }
  }
  if (!subject.isComplete) return;
  subject.modelled.push(...(modelOf(entry).extras.definitions ?? []));
  for (const model of subject.modelled.filter(isDefinition)) {
    const real = subject.objects.find((one) => idOf(one) === idOf(model));
    add(compareDefinition(model, real));
  }
}

/** Validates the custom resources of the program and of the charts. Returns those without a chart. */
async function validate(
  subjects: readonly Subject[],
  declared: Declared,
  { directory, progress, signal }: ChartCheck,
): Promise<readonly ApiObject[]> {
  const ownerOf = (object: ApiObject): Subject | undefined =>
    subjects.find(({ objects }) =>
      objects.some((one) => isDefinition(one) && textAt(one, "spec", "group") === groupOf(object)),
    );
  const objects = [...declared.objects, ...subjects.flatMap((subject) => subject.objects)];
  const owned = objects.flatMap((object) => {
    const owner = ownerOf(object);
    return owner === undefined ? [] : [{ object, owner }];
  });
  if (owned.length > 0) {
    progress(`validating ${owned.length} custom resources`);
    const definitions = subjects.flatMap((subject) => subject.objects.filter(isDefinition));
    await Validator.with(path.join(directory, "control-plane"), async (validator) => {
      for (const { object, owner } of owned) {
        signal.throwIfAborted();
        const definition = definitions.find((one) => defines(one, object));
        if (definition === undefined && !owner.isComplete) continue;
        const rejection = definition
          ? await validator.rejection(object, definition)
          : `${idOf(object)}: the chart does not define this kind in ${object.apiVersion}`;
        if (rejection === undefined) owner.result.accepted += 1;
        else owner.result.differences.add(rejection);
      }
    });
  }
  return objects.filter((one) => !groupsWithoutChart.test(groupOf(one)) && !ownerOf(one));
}

/** Compares charts with their entries, and validates the custom resources that they define. */
export async function checkCharts(check: ChartCheck): Promise<readonly Result[]> {
  const { charts, folder, progress, signal } = check;
  progress(folder === undefined ? "downloading the charts" : "reading the charts");
  const subjects = await Promise.all(charts.map((entry) => get(entry, check)));
  signal.throwIfAborted();
  const results = subjects.map(({ result }) => result);
  const remote = subjects.filter(({ entry }) => !path.isAbsolute(entry.chart));
  // Without any chart, the slow steps are not worth the wait.
  if (remote.length > 0 && remote.every(({ source }) => source === undefined)) {
    for (const { gaps } of results)
      if (gaps.size === 0) gaps.add("skipped: no other chart is available");
    return results;
  }
  progress("running the program");
  const declared = await check.declared();
  for (const subject of subjects) {
    if (subject.source !== undefined) progress(`rendering ${subject.entry.name}`);
    await compareChart(subject, declared, check);
  }
  const orphans = await validate(subjects, declared, check);
  if (!check.isEverything || orphans.length === 0) return results;
  const others = newResult("other custom resources");
  for (const { apiVersion, kind } of orphans) {
    others.gaps.add(
      `${kind} of ${apiVersion}: no definition. Fix: get its chart, or set definitionUrls in its entry`,
    );
  }
  return [...results, others];
}
