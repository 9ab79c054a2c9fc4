import { textAt } from "../../../../base/json";
import { becomesReady, type PodDrill, shellOf } from "../../grounds/realNode/pods/podDrill";
import {
  deploy,
  type Entry,
  firstLogin,
  imageOf,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { basic, bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";

const hostname = "tools.example.org";
/** The node cannot download a server, so the image has it. */
const servers = { mcpServers: { time: { command: "mcp-server-time" } } };
const entry: Entry = {
  use: "mcpo",
  hostname,
  files: { "/config/config.json": JSON.stringify(servers) },
};

export const mcpo: PodDrill = {
  name: "mcpo",
  description: "MCPO needs its key, also for its pages, and calls a tool of an MCP server",
  // Newer versions of these two libraries break it.
  images: [
    {
      name: imageOf("mcpo"),
      pypi: ["mcpo==0.0.20", "mcp<2", "fastapi==0.136.3", "mcp-server-time"],
    },
  ],
  run: async (context) => {
    await deploy(context, entry);
    await context.step("it starts", () => becomesReady(context, "mcpo"));
    const client = await Visitor.of(context, "mcpo", hostname);
    const body = { source_timezone: "UTC", time: "12:00", target_timezone: "Asia/Tokyo" };
    const convert = (headers = {}) => client.send("/time/convert_time", { body, headers });
    context.check("a stranger calls a tool", (await convert()).status, 401);
    context.check("a stranger lists the tools", await client.statusOf("/time/openapi.json"), 401);
    context.check("a wrong key", (await convert(bearer("top-secret"))).status, 403);

    const { address = "", password = "" } = await firstLogin(context, entry);
    const headers = basic("anyone", password);
    context.check("its page with the key", await client.statusOf(address, { headers }), 200);
    const { location } = await client.send("/docs/", { headers });
    context.check("a redirect keeps HTTPS", location, `https://${hostname}/docs`);
    const result = (await convert(bearer(password))).json();
    context.check(
      "noon in Tokyo",
      textAt(result, "target", "datetime").slice(11),
      "21:00:00+09:00",
    );
    const processes = await shellOf(
      context,
      "mcpo",
      "deployment/mcpo",
      "mcpo",
    )("cat /proc/[0-9]*/cmdline");
    const shown = ["--api-key", password].map((text) => processes.includes(text));
    context.check("the list of processes has the option, but not the key", shown, [true, false]);
    await stop(context, "mcpo");
  },
};
