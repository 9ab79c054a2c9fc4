import { scriptFile } from "../../../base/kubernetes/scriptFile";

/** Starts MariaDB at the position that its data has. */
export const startCommand = (dataDirectory = "/var/lib/mysql") =>
  ["bash", "-c", scriptFile(__dirname, "start.sh", { DATA: dataDirectory })] as const;
