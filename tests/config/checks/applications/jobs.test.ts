import { appNames } from "../../../../platform/apps/checks/names";
import { apps } from "../../../../platform/apps/checks/apps";

const job = { name: "job", image: "a:1", site: "home", schedule: "0 3 * * *" } as const;

describe("an application with a schedule", () => {
  it("gets a warning for a second container, which can block all further runs", () => {
    expect(apps({ apps: [job] })).toEqual([]);
    expect(apps({ apps: [{ ...job, containers: [{ name: "b", image: "b:1" }] }] })).toMatchObject([
      { path: "apps[0].containers", isWarning: true },
    ]);
  });

  it.each([true, false])("gets no warning for a container with sidecar: %s", (sidecar) => {
    const containers = [{ name: "b", image: "b:1", sidecar }];
    expect(apps({ apps: [{ ...job, containers }] })).toEqual([]);
  });

  it.each(["backup", "restore"])("can be named %s only without volume backups", (name) => {
    const app = { ...job, name, volumes: { "/data": 1 } };
    expect(appNames({ apps: [app], appBackups: {} })).toMatchObject([{ path: "apps[0].name" }]);
    expect(appNames({ apps: [{ ...app, skipBackup: ["/data"] }], appBackups: {} })).toEqual([]);
    expect(appNames({ apps: [app] })).toEqual([]);
  });
});
