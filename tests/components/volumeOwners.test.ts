import { ownerSteps } from "../../platform/apps/components/volumeOwners";
import { resolveApp } from "../../platform/apps/model/resolve";
import { appSchema } from "../../platform/apps/section";
import { settings } from "../support/settings";

it("an application that sets its owners gets no step for them", () => {
  const written = appSchema.parse({
    name: "shop",
    image: "shop:1.0.0",
    port: 80,
    user: 0,
    volumes: { "/data": 1 },
    containers: [{ name: "worker", image: "worker:1.0.0", user: 1000 }],
  });
  const { app } = resolveApp(written, settings());
  expect(ownerSteps(app)).toMatchObject([{ args: ["1000:/mnt/0"] }]);
});
