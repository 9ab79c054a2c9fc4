import { besideHostname, type EntryFacts, type ReadyMade } from "./entry";

/* NUT is the main container, because only that one gets `devices`. PeaNUT serves the HTTP port beside it. */

const directory = "/etc/ups";
const upsFile = `${directory}/ups.conf`;
const nutPort = 3493;

/**
 * The image's entry point needs root, and runs a monitor that would shut down the container. `-u root` keeps the
 * user. upsd allocates memory for each file that it may open.
 */
const start = "ulimit -n 2048 && upsdrvctl -u root start && exec upsd -u root -F";

const usb = `[ups]
driver = usbhid-ups
port = auto
`;

const snmp = `[ups]
driver = snmp-ups
port = "$(UPS_ADDRESS|json)"
community = "$(UPS_COMMUNITY|json)"
`;

const users = `[peanut]
password = $(CONTROL_PASSWORD)
actions = SET
instcmds = ALL
[monitor]
password = $(MONITOR_PASSWORD)
upsmon secondary
`;

const unread = `the image's entry point does not run; the UPS belongs in ${upsFile}`;

const hasDevice = ({ own }: EntryFacts): boolean => own["devices"] !== undefined;

/** The UPS alone if its address is known; otherwise the LAN. */
function egressOf({ own, homeNetwork }: EntryFacts): string | readonly string[] {
  const address = (own["env"] as Readonly<Record<string, unknown>> | undefined)?.["UPS_ADDRESS"];
  const [, ip, port = "161"] = /^((?:\d+\.){3}\d+)(?::(\d+))?$/.exec(String(address)) ?? [];
  // The owner's file can name another driver, with other ports.
  const hasOwnFile = [own["templates"], own["files"]].some((files) =>
    Object.hasOwn(files ?? {}, upsFile),
  );
  if (ip !== undefined) return [hasOwnFile ? `${ip}/32` : `${ip}:${port}/udp`];
  return homeNetwork === undefined ? "none" : [homeNetwork];
}

export const nut: ReadyMade = {
  title: "NUT with PeaNUT",
  purpose: "server and dashboard for a UPS",
  repositories: ["docker.io/instantlinux/nut-upsd", "docker.io/brandawg93/peanut"],
  tested: "2.8.0: SNMP; without PeaNUT",
  login: "proxy",
  isForAdministrators: true,
  // In PeaNUT 6.0, its own login does not cover all requests of its pages.
  openToStrangers: "switch off the UPS",
  lanObstacle: besideHostname("sends its cookies only over HTTPS"),
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD", isReplacedByLogin: true },
  example: { env: { UPS_ADDRESS: "192.168.1.5" } },
  missing: (facts) =>
    hasDevice(facts) || facts.files.includes(upsFile) || facts.variables.includes("UPS_ADDRESS")
      ? []
      : [
          {
            key: "env.UPS_ADDRESS",
            expected: "the address of a UPS with SNMP",
            edit: "set 'env: {UPS_ADDRESS: 192.168.1.5}', or 'devices' for USB (docs/applications/ready-made.md#nut-with-peanut),",
          },
        ],
  limits: (facts) => ({
    ...(hasDevice(facts) && { user: "only root can open the device" }),
    variables: { "API_(USER|PASSWORD)|DRIVER|SERIAL|VENDORID|POLLINTERVAL|MAXAGE": unread },
    files: { "/etc/nut/.+": unread },
  }),
  settings: (facts) => ({
    image: "docker.io/instantlinux/nut-upsd:2.8.5-r1",
    site: "home",
    port: 8080,
    // Every client can read the values, so only the LAN gets the port.
    ports: [{ port: nutPort, publish: facts.own["access"] === "home" }],
    command: ["/bin/sh", "-c", start],
    env: {
      NUT_CONFPATH: directory,
      NUT_STATEPATH: "/run/ups",
      NUT_ALTPIDPATH: "/run/ups",
      UPS_COMMUNITY: "public",
    },
    secrets: {
      CONTROL_PASSWORD: { generate: 32 },
      MONITOR_PASSWORD: { generate: 32 },
      ADMIN_PASSWORD: { generate: 24 },
    },
    files: { [`${directory}/upsd.conf`]: `LISTEN 0.0.0.0 ${nutPort}\n` },
    templates: { [upsFile]: hasDevice(facts) ? usb : snmp, [`${directory}/upsd.users`]: users },
    scratch: ["/run/ups"],
    containers: [
      {
        name: "peanut",
        image: "docker.io/brandawg93/peanut:6.0.0",
        env: {
          NUT_HOST: "127.0.0.1",
          NUT_PORT: String(nutPort),
          USERNAME: "peanut",
          PASSWORD: "$(CONTROL_PASSWORD)",
          DISABLE_VERSION_CHECK: "true",
          // The default is below /app, which its user may not own.
          AUTH_FILE_PATH: "/config/auth.yaml",
          // Without an account, its first visitor creates one.
          ...(facts.login
            ? { AUTH_DISABLED: "true" }
            : {
                WEB_USERNAME: "admin",
                WEB_PASSWORD: "$(ADMIN_PASSWORD)",
                AUTH_URL: "$(HYBRID_URL)",
              }),
        },
        secrets: { AUTH_SECRET: { generate: 48 } },
        mounts: [],
        user: 1000,
        memoryMiB: 128,
        memoryLimitMiB: 512,
      },
    ],
    egress: hasDevice(facts) ? "none" : egressOf(facts),
    user: hasDevice(facts) ? 0 : 1000,
    memoryMiB: 16,
    memoryLimitMiB: 128,
    health: "/api/ping",
  }),
};
