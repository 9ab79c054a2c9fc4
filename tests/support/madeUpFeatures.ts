import { z } from "zod";
import type { InstalledChart } from "../../catalog";
import { reloader } from "../../catalog/reloader";
import type { Feature, Features } from "../../platform/plans/feature";
import { settingFix } from "../../config/problems/fix";
import { hostname } from "../../config/sections/values/formats";

/* Features that exist in tests only: `wiki` needs `ledger`. */

export const ledgerChart: InstalledChart = {
  ...reloader,
  name: "ledger",
  release: "ledger",
  namespace: "ledger",
  chart: "ledger",
};

const ledgerSchema = z
  .strictObject({
    sizeGiB: z.int().min(1).default(10).describe("Size of the volume."),
    release: z.string().optional().describe("Release of the ledger."),
    isExternal: z.boolean().default(false).describe("Whether the ledger runs elsewhere."),
  })
  .describe("A ledger.");

export const ledger: Feature<z.infer<typeof ledgerSchema>> = {
  title: "Ledger",
  schema: ledgerSchema,
  example: "sizeGiB: 20",
  charts: [ledgerChart],
  secrets: [
    {
      key: "ledgerKey",
      description: "For `ledger.isExternal`. Key (PEM) of the client.",
      file: "ledger.key",
      dummy: "a-dummy-key",
      isNeeded: ({ isExternal }) => isExternal === true,
    },
  ],
  appKeys: { ledger: z.boolean().optional().describe("Whether the application gets a ledger.") },
  changes: {
    "ledger.sizeGiB": { kind: "in place", note: "A volume can only grow." },
    "ledger.release": { kind: "in place" },
    "ledger.isExternal": { kind: "in place" },
    "apps[].ledger": { kind: "in place" },
    ledgerKey: { kind: "in place" },
  },
  check: ({ sizeGiB }) =>
    sizeGiB === undefined || sizeGiB >= 5
      ? []
      : [
          {
            path: "ledger.sizeGiB",
            message: `expected at least 5 for the journal, got ${sizeGiB}`,
            ...settingFix("ledger.sizeGiB", 5),
          },
        ],
  plan: ({ isExternal }) =>
    isExternal ? {} : { namespaces: ["ledger"], releases: [{ chart: ledgerChart, values: {} }] },
};

const wikiSchema = z
  .strictObject({ hostname: hostname.describe("Host name of the wiki.") })
  .describe("A wiki.");

export const wiki: Feature<z.infer<typeof wikiSchema>> = {
  title: "Wiki",
  schema: wikiSchema,
  example: "hostname: wiki.example.org",
  charts: [],
  needs: [ledger],
  secrets: [{ key: "wikiToken", description: "For `wiki`. Token of the administrator." }],
  changes: { "wiki.hostname": { kind: "in place" }, wikiToken: { kind: "in place" } },
  plan: (own, { cluster }) => ({
    hostnames: [own.hostname],
    summary: [`wiki of ${cluster.name}`],
  }),
};

export const madeUpFeatures: Features = { wiki, ledger };
