import { z } from "zod";
import type { Feature, Features } from "../../platform/plans/feature";
import type { Plan } from "../../config/model/plans/plan";
import type { Received } from "../../platform/plans/requests";
import { valueAt } from "../../base/values";
import { featureWith, settingsWith } from "../support/plannedFeatures";

declare module "../../config/model/plans/plan" {
  interface Requests {
    readonly testStore: { readonly sizeGiB: number };
  }
}

const planned = (list: Features, sections: object) => settingsWith(list, sections).features ?? [];
const orderOf = (list: Features, sections: object): string =>
  planned(list, sections)
    .map(({ key }) => key)
    .join(" ");

const testStore = featureWith(
  {},
  {
    plan: (_own, _core, received: Received<"testStore">, enabled = []) => ({
      summary: received.map(({ from, content }) => `${from}: ${content.sizeGiB}`),
      outputs: { readsPlans: enabled.some(({ plan }) => plan !== undefined) },
    }),
  },
);

describe("a role", () => {
  it.each<[Pick<Feature, "role">, string, boolean]>([
    [{}, "user testStore", false],
    [{ role: "provider" }, "testStore user", false],
    [{ role: "implied provider" }, "testStore user", false],
    [{ role: "guard" }, "testStore user", true],
  ])("%j gives the order %s", (role, order, readsPlans) => {
    const user = featureWith({ asks: { testStore: [{ sizeGiB: 2 }] } });
    const all = planned(
      { user, testStore: { ...testStore, ...role } },
      { user: {}, testStore: {} },
    );
    expect(all.map(({ key }) => key).join(" ")).toBe(order);
    expect(all.map(({ plan }) => plan)).toContainEqual({
      summary: ["user: 2"],
      outputs: { readsPlans },
    });
  });
});

describe("a need of some sections", () => {
  function listWith(role: NonNullable<Feature["role"]>) {
    const store = featureWith({}, { role });
    const user = featureWith(
      {},
      {
        schema: z.strictObject({ isExternal: z.boolean().optional() }),
        role: "implied provider",
        needs: [{ feature: store, when: (written) => valueAt(written, "isExternal") !== true }],
      },
    );
    return { top: featureWith({}, { needs: [user] }), user, store };
  }

  it.each([
    [{}, ""],
    [{ user: {} }, "store user"],
    [{ user: { isExternal: true } }, "user"],
    [{ top: {} }, "store user top"],
  ])("with %j switches on '%s'", (sections, order) => {
    expect(orderOf(listWith("implied provider"), sections)).toBe(order);
  });

  it("is reported if it is neither on nor implied", () => {
    expect(() => planned(listWith("provider"), { user: {} })).toThrow(
      "expected this section because of hybrid:user",
    );
  });
});

/** The type check fails if one of these compiles. */
export const wrongRequests: readonly Plan[] = [
  // @ts-expect-error no such provider
  { asks: { postgress: [{ namespace: "shop" }] } },
  // @ts-expect-error a misspelt field
  { asks: { postgres: [{ namespace: "shop", extension: [] }] } },
  // @ts-expect-error a missing field
  { asks: { login: [{ mode: "oidc", client: "shop", title: "Shop" }] } },
  // @ts-expect-error a request for another provider
  { asks: { buckets: [{ mode: "kubectl", groups: [] }] } },
];
