import { setMocks } from "hybrid";
import { program } from "./automation";

it("gives the server the type of the settings", async () => {
  const run = await setMocks();
  program({
    settings: {
      cluster: { name: "demo" },
      network: { adminCidrs: ["203.0.113.7/32"] },
      sites: { vps: { location: "fsn1" } },
      nodes: [
        { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 },
      ],
      certificates: { email: "ops@example.org" },
    },
    secrets: {
      hcloudToken: "a",
      hcloudCsiToken: "b",
      sealingCertificate: "c",
      sealingPrivateKey: "d",
    },
  });
  const servers = (await run.resources()).filter(
    ({ type }) => type === "hcloud:index/server:Server",
  );
  expect(servers).toMatchObject([{ name: "vps-0", inputs: { serverType: "cx33" } }]);
}, 600_000);
