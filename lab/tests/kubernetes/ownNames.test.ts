import { textAt } from "../../../base/json";
import type { Properties } from "../../../simulation/plugins/values";
import { homeSettings, ownNameObjects } from "../../../tests/support/ownNames";
import { type ApiObject, referenceTo } from "../../kubernetes/apiObject";
import { talosCoreDns } from "../../kubernetes/talosCoreDns";
import { until } from "../supervisor/testLab";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

const cluster = new LiveCluster();
const resource = { type: "kubernetes:core/v1:ConfigMapPatch", name: "own-names" };

const corefile = async (): Promise<string> =>
  textAt(await cluster.client.get(referenceTo(talosCoreDns)), "data", "Corefile");

const objectsFor = async (hostname: string): Promise<readonly Properties[]> =>
  (await ownNameObjects(homeSettings({ gateway: { hostnames: [hostname] } }))).map(
    ({ inputs }) => inputs as Properties,
  );

describeWithKubectl("the Corefile of Talos", () => {
  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  it("gets the own names, keeps them in an upgrade, and is restored by their removal", async () => {
    const [policy, binding, patch = {}] = await objectsFor("first.example.org");
    await until("the Corefile", async () => (await corefile()) || undefined);
    for (const object of [policy, binding]) {
      await cluster.client.apply(object as ApiObject, { manager: "test" });
    }
    await until("the policy", async () => {
      const options = { manager: "test", isDryRun: true };
      const result = await cluster.client.apply(patch as ApiObject, options);
      return textAt(result, "data", "Corefile").includes("first") || undefined;
    });
    const item = await cluster.provider().create(resource, patch, 0);
    expect(await corefile()).toContain(textAt(patch, "data", "own-names"));

    const Corefile = talosCoreDns.data.Corefile.replace("cache 30", "cache 31");
    const upgraded = { ...talosCoreDns, data: { Corefile } };
    await cluster.client.apply(upgraded, { manager: "talos", takesOver: true });
    expect(await corefile()).toMatch(/^\.:53 \{\n.*first.*cache 31/s);

    const [, , changed = {}] = await objectsFor("second.example.org");
    await cluster.provider().update({ ...item, ...resource }, item, changed);
    expect((await corefile()).match(/first|second/g)).toEqual(["second", "second"]);

    await cluster.provider().delete({ ...item, ...resource }, item);
    expect(await corefile()).toBe(Corefile);
  });
});
