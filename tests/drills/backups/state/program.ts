import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";

/** A program with what a restore must keep: secrets, a component with children, and protection. */
export = async (): Promise<Record<string, unknown>> => {
  // The drill makes a run slow with this.
  await sleep(Number(process.env["DRILL_SECONDS"] ?? 0) * 1_000);
  const component = new pulumi.ComponentResource("drill:state:Identity", "identity");
  const options = { parent: component, protect: true };
  const password = new random.RandomPassword("password", { length: 32 }, options);
  const token = new pulumi.Config().requireSecret("token");
  const key = new random.RandomBytes("key", { length: 32, keepers: { token } });
  return { password: password.result, key: key.base64, token };
};
