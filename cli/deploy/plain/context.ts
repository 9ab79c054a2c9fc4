// @lazyImports
import { PulumiCli } from "../../../base/pulumi/cli";
import { programKey } from "../../../config/file/programFacts";
import type { BackupRequest, ProtectionRequest } from "../../../config/run/protectionRequest";
import { skippedSteps } from "../../../config/run/skippedSteps";
import type { ExportedState } from "../../../base/pulumi/state";
import type { JsonObject } from "../../../base/json";
import { fullKey, namespace, shortKey } from "../../../config/file/configKeys";
import type { Settings } from "../../../config/sections/settings";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import type { Machine } from "../../base/machine";
import { extended, type StackContext } from "../../stack/context";
import { openContext } from "../../stack/openContext";
import type { UpContext } from "../up/context";

/** The state that the program has read. Pulumi may have asked for the passphrase, which this process then lacks. */
class GivenState extends PulumiCli {
  public constructor(private readonly given: ExportedState) {
    super();
  }

  public override state(): Promise<ExportedState> {
    return Promise.resolve(this.given);
  }

  public override decryptedState(): Promise<ExportedState> {
    return this.state();
  }
}

/** The settings of the run. Its stack file can be another one than that of the project, or none. */
function settingsIn({ config, stack, resources }: ProtectionRequest & BackupRequest): Settings {
  const keys = [...Object.keys(stackSchemaOf(features).sections.shape).map(fullKey), programKey];
  const sections = Object.entries(config).filter(([key]) => keys.includes(key));
  const text = JSON.stringify({ config: Object.fromEntries(sections) });
  const readState = (): readonly JsonObject[] => resources as unknown as readonly JsonObject[];
  return parseSettings(text, stack, undefined, ".", features, readState, { goesOn: true });
}

function secretsIn(request: ProtectionRequest): Readonly<Record<string, string>> {
  const entries = "config" in request ? request.config : request.secrets;
  return Object.fromEntries(
    Object.entries(entries).map(([key, value = ""]) => [
      key.startsWith(`${namespace}:`) ? shortKey(key) : key,
      value,
    ]),
  );
}

/** The context of `hybrid up --yes`, with the settings, the secrets and the state of the program's run. */
export function contextOf(
  request: ProtectionRequest,
  own: Pick<StackContext, "interruption" | "atEnd">,
  machine: Machine,
): UpContext {
  const { stack, resources } = request;
  const given = {
    settings: "config" in request ? settingsIn(request) : (request.settings as Settings),
    secrets: secretsIn(request),
    pulumi: new GivenState({ deployment: { resources } }),
  };
  const context = openContext({ ...own, directory: process.cwd(), stack, given }, machine);
  const prepare: StackContext["prepare"] = ({ tools }) =>
    context.prepare({ tools: tools.filter((tool) => tool !== "pulumi") });
  return extended(context, {
    prepare,
    logFile: "",
    consent: { yes: true, otherwise: "nothing was deployed" },
    skipsBackupOf: skippedSteps().flatMap((step) => /^backup:(.+)/.exec(step)?.[1] ?? []),
    isPlain: true,
  });
}
