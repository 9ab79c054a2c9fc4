import { dnsNeeds, type Needs } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { answers, schema, signedAnswers } from "./answers";
import { databaseGone, databaseHangs, noMajority, primaryLost } from "./failures";
import { migration } from "./migration";
import type { DnsStage } from "../../grounds/daemons/dns/stage";

/** Scenarios of `make drill NAME=dns`, in this order. */
export const drills: readonly Drill<DnsStage>[] = [
  answers,
  signedAnswers,
  schema,
  databaseGone,
  databaseHangs,
  noMajority,
  primaryLost,
  migration,
];

export const needs: Needs = {
  ...dnsNeeds,
  commands: { ...dnsNeeds.commands, python3: "python3" },
};
