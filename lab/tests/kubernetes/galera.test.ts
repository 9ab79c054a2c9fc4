import { mariaDbSpec } from "../../../components/galeraDns/mariaDb";
import type { JsonObject } from "../../../base/json";
import { settings } from "../../../tests/support/settings";
import type { ApiObject } from "../../kubernetes/apiObject";
import { galeraStep } from "../../kubernetes/galera";

const object = (name: string, rest: object, labels = {}) =>
  ({ apiVersion: "v1", kind: "Any", metadata: { name, labels }, ...rest }) as ApiObject;
const status = (conditions: Readonly<Record<string, boolean>>): JsonObject => ({
  conditions: Object.entries(conditions).map(([type, isTrue]) => ({
    type,
    status: isTrue ? "True" : "False",
    lastTransitionTime: new Date(0).toISOString(),
  })),
});
const running = { Ready: true, GaleraReady: true, GaleraConfigured: true };
const waiting = { ...running, Ready: false };
const recovering = { ...waiting, GaleraReady: false };

/** @param pods a letter for each: `r` is ready, `o` is ready and outdated, `x` is outdated and not ready */
function step(before: Readonly<Record<string, boolean>>, pods: string, minutes = 0, spec = {}) {
  const { conditions, restarts } = galeraStep(
    object("galera", { spec: { ...mariaDbSpec(settings()), ...spec }, status: status(before) }),
    object("galera", { spec: { replicas: 3 }, status: { updateRevision: "r" } }),
    pods
      .split("")
      .map((letter, index) =>
        object(
          String(index),
          { status: status({ Ready: letter !== "x" }) },
          { "controller-revision-hash": letter },
        ),
      ),
    minutes * 60_000,
  );
  return [conditions, restarts.map(({ metadata }) => metadata.name).join("")];
}

describe("the model of mariadb-operator", () => {
  it("reports a new cluster as configured once all pods are ready", () => {
    expect(step({}, "rrx")).toEqual([{ Ready: false }, ""]);
    expect(step({}, "rrr")).toEqual([running, ""]);
  });

  it("updates one pod at a time, and none while one is not ready", () => {
    expect(step(running, "ooo")).toEqual([waiting, "2"]);
    expect(step(running, "oox", 60)).toEqual([waiting, ""]);
  });

  it("begins a recovery after three minutes without a ready pod", () => {
    expect(step(running, "xxx", 2)).toEqual([waiting, ""]);
    expect(step(running, "xxx", 3)).toEqual([recovering, ""]);
  });

  it("waits for every pod in a recovery, and then restarts all at once", () => {
    expect(step(recovering, "rrx", 60)).toEqual([recovering, ""]);
    expect(step(recovering, "rrr")).toEqual([waiting, "012"]);
  });

  it("deletes no pod of a suspended cluster", () => {
    expect(step(recovering, "ooo", 0, { suspend: true })).toEqual([recovering, ""]);
  });
});
