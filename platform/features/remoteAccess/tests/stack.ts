import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import { exampleInput } from "../../../../tests/support/examples";
import { features } from "../..";
import { publicKeyOf } from "../keys";
import type { Device, RemoteAccess } from "../schema";

export const device = (name: string, host: number, owner: Partial<Device>): Device => ({
  name,
  address: `10.213.0.${host}`,
  publicKey: publicKeyOf(Buffer.alloc(32, name).toString("base64")),
  ...owner,
});

export const laptop = device("laptop", 2, { person: "alice" });
export const phone = device("phone", 3, { person: "bob" });

export const login = {
  hostname: "login.example.org",
  people: [
    { username: "alice", email: "alice@example.org", groups: ["admins"] },
    { username: "bob", email: "bob@example.org" },
  ],
};

export const sectionsWith = (
  remoteAccess: object | undefined,
  more: object = {},
  shape = "hybrid",
): Record<string, unknown> => ({
  ...exampleInput(shape),
  login,
  ...(remoteAccess && { remoteAccess }),
  ...more,
});

export function settingsWith(...args: Parameters<typeof sectionsWith>): Settings {
  const { settings, problems } = validate(sectionsWith(...args), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

export const ownOf = (settings: Settings): RemoteAccess =>
  settings.features?.find(({ key }) => key === "remoteAccess")?.own as RemoteAccess;
