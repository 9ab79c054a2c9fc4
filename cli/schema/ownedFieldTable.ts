import { ownedFields } from "../../config/model/nodes/ownedFields";
import { withTable } from "./markdownTable";

export const talosPage = "docs/operate/operations.md";

/** The page on Talos with the current table of the fields for which a patch is refused. */
export const withOwnedFieldTable = (): string =>
  withTable(
    talosPage,
    ["field of a patch", "is refused", "use instead"],
    ownedFields.map(({ field, when = "always", instead }) => [`\`${field}\``, when, instead]),
  );
