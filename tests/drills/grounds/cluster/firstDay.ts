import type { JsonObject } from "../../../../base/json";
import type { StackChoice } from "./estate";
import { app } from "./home";

export const withVolume = (name: string): JsonObject =>
  app(name, { site: "vps", volumes: { "/data": 10 }, secrets: { KEY: { generate: 32 } } });

/** The stack of the first deployment. */
export const firstDay: StackChoice = {
  shape: "one-vps",
  sections: { apps: [withVolume("notes")] },
};
