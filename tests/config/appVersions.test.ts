import { imageVersion, versionOf } from "../../config/apps/version";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;

describe("the displayed version", () => {
  test.each([
    ["docker.gitea.com/gitea:1.27.3-rootless", "1.27.3"],
    ["gitea/gitea:1.27.3", "1.27.3"],
    ["nextcloud:34.0.2-apache", "34.0.2"],
    ["gitlab/gitlab-ce:19.3.0-ce.0", "19.3.0"],
    [`ghcr.io/immich-app/immich-server:v3.1.0@${digest}`, "3.1.0"],
    ["docker.io/instantlinux/nut-upsd:2.8.5-r1", "2.8.5-r1"],
    ["registry.example.org:5000/blog:v2-alpine", "v2-alpine"],
    [`registry.example.org:5000/blog@${digest}`, "sha256:0123456789ab"],
    [`blog:latest@${digest}`, "sha256:0123456789ab"],
  ])("of %s is %s", (image, version) => {
    expect(imageVersion(image)).toBe(version);
    expect(versionOf({ image })).toBe(version);
  });

  test("is absent without pods of the program", () => {
    expect(versionOf({ image: "" })).toBeUndefined();
  });
});
