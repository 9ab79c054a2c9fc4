import { parse } from "yaml";
import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import { decoded } from "../../../components/shared/certificates/credentials";
import { type Json, objectAt, templateText, textAt } from "../../../base/json";

/** The credentials and the default nodes of the current context. */
export function readTalosconfig(text: string): {
  readonly client: ClientCredentials;
  readonly addresses: readonly string[];
} {
  // Otherwise an error quotes the lines of the file.
  const file = parse(text, { prettyErrors: false }) as Json;
  const context = objectAt(file, "contexts", textAt(file, "context"));
  return {
    client: decoded({
      caCertificate: textAt(context, "ca"),
      clientCertificate: textAt(context, "crt"),
      clientKey: textAt(context, "key"),
    }),
    addresses: [context["nodes"] ?? []].flat().map(templateText),
  };
}
