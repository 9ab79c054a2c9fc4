import { features } from "../../../features";
import { featureDrills } from "../../drills/features";
import { describeDrills } from "../drills/describeDrills";

const names = featureDrills.map(({ name }) => name);

it("names the drill of each feature after its folder, by which make finds its tools", () => {
  expect(Object.keys(features)).toEqual(expect.arrayContaining(names));
});

for (const name of names) describeDrills(`a cluster with the feature ${name}`, [name]);
