import { jsonOption, yesOption } from "../../base/command/options";
import { defineCommand } from "../../stack/command";

export const secretCommands = [
  {
    name: "secret",
    summary: "list, set, generate and retire the encrypted secrets of the stack file",
  },
  defineCommand({
    name: "secret list",
    summary: "list the secrets that the stack needs, and which are set",
    details: "It decrypts nothing, and prints no value.",
    stack: true,
    options: { json: jsonOption },
    stopsAtOnce: true,
    examples: ["hybrid secret list"],
    load: () => import("./list"),
  }),
  defineCommand({
    name: "secret set",
    summary: "set a secret from a hidden prompt, standard input or a file",
    details:
      "The value is never an argument, so no process list and no shell history shows it. sealingPrivateKey keeps its former keys.",
    stack: true,
    arguments: [{ name: "<key>", description: "such as hcloudToken, or apps:smtpPassword" }],
    options: {
      fromFile: { value: "file", isPath: true, description: "read the value from a file" },
    },
    needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
    examples: [
      "hybrid secret set hcloudToken",
      "hybrid secret set vaultGcpCredentials --from-file account.json",
    ],
    load: () => import("./set"),
  }),
  defineCommand({
    name: "secret generate",
    summary: "generate the certificate and the key of Sealed Secrets, unless they are set",
    details:
      "If the backups of the state have no recipient, it also writes keys/age-identity.txt, and backup.yaml unless that exists.",
    stack: true,
    options: {
      rotate: { description: "generate a new pair, and keep the former keys for decryption" },
    },
    needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
    examples: ["hybrid secret generate", "hybrid secret generate --rotate"],
    load: () => import("./generate"),
  }),
  defineCommand({
    name: "secret retire",
    summary: "remove the former keys of Sealed Secrets from the stack file",
    details: "Before it asks, it lists the SealedSecrets in the cluster that still need them.",
    stack: true,
    options: { yes: yesOption },
    needs: () => ({ tools: ["pulumi"], passphrase: "required" }),
    examples: ["hybrid secret retire"],
    load: () => import("./retire"),
  }),
];
