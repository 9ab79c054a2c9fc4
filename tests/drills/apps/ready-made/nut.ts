import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { textAt } from "../../../../base/json";
import { completeAppIn } from "../../../../platform/apps/model/apps";
import {
  addressOf,
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";
import type { Image } from "../../grounds/realNode/images";
import { deploy, imageOf, stop } from "../../grounds/realNode/ready-made/deployment";

const community = 'not "public"';
const mib = ".1.3.6.1.2.1.33.1";

/** Net-SNMP's agent with some values of RFC 1628: maker, model, charge, source of the output, and the alarm's switch. */
const upsImage: Image = {
  name: "ups:drill",
  debian: ["snmpd"],
  texts: {
    "/etc/ups.conf": `rwcommunity ${JSON.stringify(community)}
sysObjectID .1.3.6.1.2.1.33
override ${mib}.1.1.0 octet_str Drill
override ${mib}.1.2.0 octet_str Small
override ${mib}.2.4.0 integer 87
override ${mib}.4.1.0 integer 5
override -rw ${mib}.9.8.0 integer 2
`,
  },
  entrypoint: ["snmpd", "-f", "-Lo", "-C", "-c", "/etc/ups.conf"],
  env: { MIBS: "" },
};

const nutImage: Image = {
  name: imageOf("nut"),
  debian: ["nut-server", "nut-snmp", "nut-client"],
  // The upsd in /sbin is a script that needs the nut.conf of Debian.
  env: { PATH: "/lib/nut:/usr/sbin:/usr/bin:/busybox" },
};

/** No package registry has PeaNUT. This answers only the probe. */
const dashboardImage: Image = {
  name: completeAppIn({}, { name: "nut", use: "nut" }).containers[0]?.image ?? "",
  texts: { "/www/api/ping": "pong" },
  entrypoint: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 -h /www & wait"],
};

/** @returns the address of the UPS */
async function startUps(context: Context): Promise<string> {
  const spec = {
    containers: [{ name: "ups", image: upsImage.name }],
    terminationGracePeriodSeconds: 1,
  };
  await context.stage.apply([
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "ups" } },
    { apiVersion: "v1", kind: "Pod", metadata: { name: "ups", namespace: "ups" }, spec },
  ]);
  await becomesReady(context, "ups");
  return textAt((await context.stage.pods("ups"))[0], "status", "podIP");
}

export const nut: PodDrill = {
  name: "nut",
  description: "NUT reads a UPS by SNMP, and only the dashboard's password sends it a command",
  images: [nutImage, dashboardImage, upsImage, busyboxImage],
  run: async (context) => {
    const env = { UPS_ADDRESS: await startUps(context), UPS_COMMUNITY: community };
    await deploy(context, { use: "nut", env });
    await context.step("it starts", () => becomesReady(context, "nut"));
    const address = await addressOf(context, "nut");
    /** The answer to the last of these lines of NUT's protocol. */
    const send = async (...lines: readonly string[]): Promise<string | undefined> => {
      const socket = connect({ host: address, port: 3493, signal: AbortSignal.timeout(30_000) });
      socket.write([...lines, "LOGOUT", ""].join("\n"));
      return (await text(socket)).split("\n")[lines.length - 1];
    };
    const valueOf = async (name: string) =>
      (await send(`GET VAR ups ${name}`))?.replace(/^VAR .*"(.*)"$/, "$1");
    await context.eventually("the charge", "87", () => valueOf("battery.charge"));
    context.check("it is on battery", await valueOf("ups.status"), "OB");

    const secretOf = (container: string, name: string): Promise<string> =>
      shellOf(context, "nut", "deployment/nut", container)(`echo "$${name}"`);
    const as = (user: string, password: string, line: string) =>
      send(`USERNAME ${user}`, `PASSWORD ${password}`, line);
    const command = "INSTCMD ups beeper.disable";
    context.check("a stranger's command", await send(command), "ERR USERNAME-REQUIRED");
    context.check("a wrong password", await as("peanut", "peanut", command), "ERR ACCESS-DENIED");
    const monitor = await secretOf("nut", "MONITOR_PASSWORD");
    context.check("a monitor logs in", await as("monitor", monitor, "LOGIN ups"), "OK");
    context.check("its command", await as("monitor", monitor, command), "ERR ACCESS-DENIED");
    context.check("the alarm", await valueOf("ups.beeper.status"), "enabled");
    const [user, password] = [
      await secretOf("peanut", "USERNAME"),
      await secretOf("peanut", "PASSWORD"),
    ];
    context.check("the dashboard's command", await as(user, password, command), "OK");
    await context.eventually("the alarm afterwards", "disabled", () =>
      valueOf("ups.beeper.status"),
    );
    await stop(context, "nut");
    await context.stage.kubectl("delete", "pod", "ups", "-n", "ups");
  },
};
