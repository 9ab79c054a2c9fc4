import { readFileSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type Document, isMap, isNode, isScalar, parseDocument, visit } from "yaml";
import type { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { hasVendor } from "../../../config/model/nodes/topology";
import { packageDirectory } from "../../../base/root";
import type { NodeSettings, Site } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { suggestedApps, suggestedLogin } from "./suggestions";

type Path = readonly [section: string, ...keys: (string | number)[]];

/** Texts that every YAML parser reads as a string, also in brackets. */
const isPlain = (text: string): boolean =>
  /^([a-z][\w.@-]*|\d+(\.\d+){3}(\/\d+)?)$/i.test(text) &&
  !/^(y|n|yes|no|on|off|true|false|null)$/i.test(text);

/** A setting as a comment below its explanation. It fits only the values of the example. */
const suggestion = /^ *# .*:\n *#[\w:]+: [[{].*\n/gm;

const sectionComments: Readonly<Record<string, string>> = {
  network:
    "Only adminCidrs reach the APIs of Kubernetes and Talos on a VPS. If your address changes, 'hybrid up' offers the new one.",
  nodes: "localPathGiB is a disk for Vault and other replicated data.",
  certificates:
    "Browsers trust only the certificates of 'environment: production'. Let's Encrypt limits how many it issues.",
  gateway: "Each host name gets a certificate. An entry in hybrid:apps brings its own.",
  dns: "The cluster serves this zone once your registrar delegates it. First copy your records to 'records'.",
  backup: "Everything is backed up there, in a folder with the name of the cluster.",
  monitoring: "Reports failures. Without alertsOnly, it adds Grafana and logs, for 1.2 GiB more.",
  policy: "Cost in euros a month, net. A preview fails above the budget, which is 155 by default.",
};

const providerComment =
  "The cluster writes the records of its host names there. Your other records stay.";

/** The example of a shape, which the answers turn into the owner's stack file. */
export class StackDocument {
  readonly #document: Document;

  public constructor(shape: string) {
    const text = readFileSync(
      path.join(packageDirectory, "examples", `Pulumi.${shape}.yaml`),
      "utf8",
    );
    this.#document = parseDocument(text.slice(text.search(/^config:/m)).replaceAll(suggestion, ""));
  }

  /** The sections without their namespace. */
  public get sections(): Readonly<Record<string, unknown>> {
    const { config } = this.#document.toJS() as { config: object };
    return Object.fromEntries(
      Object.entries(config).map(([key, value]) => [key.replace("hybrid:", ""), value]),
    );
  }

  /** The nodes of a site as they are written, without defaults. */
  public nodesAt<S extends Site>(
    site: S,
  ): readonly (Extract<NodeSettings, { site: S }> & { readonly index: number })[] {
    return (this.sections["nodes"] as NodeSettings[])
      .map((node, index) => ({ ...node, index }))
      .filter((node) => node.site === site) as never;
  }

  /** Whether it has a server, a VM at `home`, or an existing machine. */
  public hasSite(site: Site | "machine"): boolean {
    const vendor = ({ vps: "hetzner", home: "proxmox", machine: "nobody" } as const)[site];
    return hasVendor({ nodes: this.sections["nodes"] as NodeSettings[] }, vendor);
  }

  public has(keys: Path): boolean {
    return this.#document.hasIn(full(keys));
  }

  public get(keys: Path): unknown {
    const node = this.#document.getIn(full(keys), true);
    return isNode(node) ? node.toJSON() : node;
  }

  /** Sets a value; undefined removes it. A new value has no comment. */
  public set(keys: Path, value: unknown): void {
    if (isDeepStrictEqual(this.get(keys), value)) return;
    if (value === undefined) {
      this.#document.deleteIn(full(keys));
      return;
    }
    const node = this.#document.createNode(value, { aliasDuplicateObjects: false });
    visit(node, {
      Scalar: (key, scalar) => {
        const { value: text } = scalar;
        if (key !== "key" && typeof text === "string" && !isPlain(text))
          scalar.type = text.includes("\n") ? "BLOCK_LITERAL" : "QUOTE_DOUBLE";
      },
      Map: (_, map) => {
        map.flow = keys[0] === "apps";
      },
      Seq: (_, list) => {
        list.flow = list.items.every(isScalar);
      },
    });
    this.#document.setIn(full(keys), node);
  }

  /** Whether the stack passes the checks with another type for each VPS. */
  public acceptsServers(serverType: string, location: string): boolean {
    const { nodes, sites, ...rest } = this.sections as { nodes: NodeSettings[]; sites: object };
    const sections = {
      ...rest,
      sites: { ...sites, vps: { location } },
      nodes: nodes.map((node) => (node.site === "vps" ? { ...node, serverType } : node)),
    };
    return validate(sections, features).settings !== undefined;
  }

  /**
   * @param directory of the stack file
   * @param secrets with their cipher. Without them, the file is an example, and keeps its marks "yours".
   */
  public text(
    directory: string,
    secrets?: {
      readonly values: Readonly<Record<string, string>>;
      readonly cipher: PassphraseCipher;
    },
  ): string {
    const document = this.#document.clone();
    const config = document.get("config");
    for (const pair of isMap(config) ? config.items : []) {
      const key = isScalar(pair.key) ? pair.key : document.createNode(pair.key);
      const section = String(key).replace("hybrid:", "");
      const comment =
        section === "dns" && this.has(["dns", "provider"])
          ? providerComment
          : sectionComments[section];
      if (comment !== undefined) key.commentBefore = ` ${comment}`;
      pair.key = key;
    }
    if (secrets !== undefined) {
      visit(document, {
        Node: (_, node) => {
          if (node.comment?.includes("yours")) node.comment = null;
        },
      });
    }
    const inPackage = (file: string): string =>
      path.relative(directory, path.join(packageDirectory, file));
    return [
      `# yaml-language-server: $schema=${inPackage("config/stack.schema.json")}`,
      `# ${inPackage("docs/reference/configuration.md")} lists every key. 'hybrid preview' checks this file.`,
      ...(secrets
        ? []
        : [
            "# A trial: it has example values, no secrets and no state. 'hybrid init' starts a real cluster.",
          ]),
      // Above `config`, so that a new section can be added at the end.
      ...(secrets ? [`encryptionsalt: ${secrets.cipher.encryptionSalt}`] : []),
      document.toString({ lineWidth: 0, flowCollectionPadding: false }).trimEnd(),
      ...suggestedApps(this.sections),
      ...suggestedLogin(this.sections),
      ...(secrets ? encryptedLines(secrets.values, secrets.cipher) : []),
      "",
    ].join("\n");
  }
}

const full = ([section, ...keys]: Path): readonly (string | number)[] => [
  "config",
  `hybrid:${section}`,
  ...keys,
];

const encryptedLines = (
  values: Readonly<Record<string, string>>,
  cipher: PassphraseCipher,
): readonly string[] => [
  "  # Encrypted with the passphrase of the stack, so you can commit them. 'hybrid secret set' changes one.",
  ...Object.entries(values).flatMap(([key, value]) => [
    `  hybrid:${key}:`,
    `    secure: ${cipher.encrypt(value)}`,
  ]),
];
