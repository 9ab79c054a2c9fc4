import { scriptFile } from "../../base/kubernetes/scriptFile";

/*
 * Jellyfin ignores `X-Forwarded-For` unless the sender is in `KnownProxies`. It then takes each visitor for a
 * client in the local network, who can restart it and start a password reset without a login. No variable sets
 * the list, and Jellyfin writes the file itself, so a script edits it before each start.
 */

/** Prints the file with the missing networks added. Exits with 3 if none is missing, and with 4 without a root. */
const addProxies = `\n${scriptFile(__dirname, "jellyfinProxies.awk").trimEnd()}`;

/**
 * A script that adds networks to `KnownProxies`, and keeps all other settings. Jellyfin takes its defaults for
 * missing elements, and for a file that it cannot read. The image is Debian with dash and mawk.
 */
export const jellyfinSetup = (networks: readonly string[]): string =>
  scriptFile(__dirname, "jellyfinSetup.sh", {
    NETWORKS: networks.join(" "),
    ADD_PROXIES: addProxies,
    PRINTED_NETWORKS: networks.join(", "),
  }).trimEnd();
