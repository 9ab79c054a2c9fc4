import { z } from "zod";
import { releaseVersion } from "../../sections/values/formats";
import { tryParseJson } from "../../../base/json";

/** The parts of Kubernetes in the order of an upgrade. None may be newer than an API server. */
export const kubernetesParts = ["apiServer", "controllers", "kubelet"] as const;
export type KubernetesPart = (typeof kubernetesParts)[number];

/** Versions of the parts that a run of `hybrid upgrade` does not upgrade yet. */
export type HeldVersions = Readonly<Partial<Record<KubernetesPart, string>>>;

const schema = z.partialRecord(z.enum(kubernetesParts), releaseVersion);

/** @returns undefined for any text that `hybrid upgrade` does not set */
export const parseHeldVersions = (text = ""): HeldVersions | undefined =>
  schema.safeParse(tryParseJson(text)).data;
