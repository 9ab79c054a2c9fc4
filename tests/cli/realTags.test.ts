import { choose } from "../../cli/deploy/versions/choice";
import { tagOf } from "../../base/versions";

/*
 * Excerpts of the tags of forty widely used images. The expected answers are model-labelled. No registry was read.
 * A row has the image, other tags of its repository, and the tag that one update by name should write.
 */
type Row = readonly [image: string, tags: string, expected: string];

/** Read in `library/` of docker-library/official-images, of April 2025 and August 2026. */
// prettier-ignore
const official: readonly Row[] = [
  ["nginx:1.28.0-alpine3.21", "1.27.5-alpine3.21 1.30.4-alpine3.24 1.31.4-alpine3.24 1.31-alpine3.24 1.31.4-alpine 1.31.4 alpine3.24 stable-alpine3.24", "1.31.4-alpine3.24"],
  ["postgres:16.8-alpine3.20", "16.8-alpine3.21 16.15-alpine3.23 16.15-alpine3.24 16.15 17.11-alpine3.24 19beta3-alpine3.24", "16.15-alpine3.24"],
  ["mariadb:11.4.5-noble", "11.4.12-noble 11.8.8-noble 12.3.2-noble 13.0.1-resolute-rc 10.11.18-jammy", "11.4.12-noble"],
  ["mysql:8.4.5", "8.0.42 8.4.11 9.7.2 26.7.0", "8.4.11"],
  ["mongo:8.0.8", "7.0.40 8.0.29 8.0.29-noble 8.3.8", "8.0.29"],
  ["rabbitmq:4.1.0-management", "4.0.9-management 4.1.8 4.1.8-management 4.1.8-management-alpine 4.2.9-management 4.3.5-management", "4.1.8-management"],
  ["redis:7.4.3-alpine", "7.2.16-alpine 7.4.11 7.4.11-alpine 8.0-rc1-alpine 8.10.1-alpine", "7.4.11-alpine"],
  ["memcached:1.6.38", "1.6.45 1.6.45-alpine", "1.6.45"],
  ["httpd:2.4.63-alpine", "2.4.68 2.4.68-alpine", "2.4.68-alpine"],
  ["haproxy:3.1.7", "3.2-dev13 3.2.22 3.4.3 3.4.3-alpine 3.5-dev5", "3.4.3"],
  ["traefik:v2.11.24", "v2.11.55 v3.4.0-rc2 v3.7.11", "v2.11.55"],
  ["caddy:2.10.0-alpine", "2.11.4 2.11.4-alpine 2.11.4-builder-alpine", "2.11.4-alpine"],
  ["node:22.15.0-bookworm-slim", "22.23.2-bookworm-slim 22.23.2-alpine3.24 22-bookworm-slim 24.19.0-bookworm-slim", "22.23.2-bookworm-slim"],
  ["python:3.13.3-slim-bookworm", "3.13.15-slim-bookworm 3.14.7-slim-bookworm 3.14.7-slim-trixie 3.15.0rc1-slim-bookworm 3.15-rc-slim-bookworm", "3.14.7-slim-bookworm"],
  ["golang:1.24.2-bullseye", "1.26.7-bookworm 1.27.0-bookworm 1.27.0-trixie 1.27.0 tip-20250426-bullseye", "1.27.0-bookworm"],
  ["ubuntu:noble-20250404", "24.04 26.04 noble noble-20260810 jammy-20260810 resolute-20260811.1", "noble-20260810"],
  ["debian:bookworm-20250428-slim", "12.15-slim bookworm-slim bookworm-20260803 bookworm-20260803-slim trixie-20260803-slim", "bookworm-20260803-slim"],
  ["alpine:3.21.3", "3.21.7 3.24.1 20250108 20260805", "3.24.1"],
  ["wordpress:6.8.1-php8.4-apache", "7.1.0-apache 7.1.0-php8.4-apache 7.1.0-php8.5-apache 7.1.0-php8.4-fpm cli-2.12.0-php8.4", "7.1.0-php8.4-apache"],
  ["nextcloud:31.0.4-apache", "32.0.14-apache 32.0.14-fpm 33.0.8-apache 34.0.3-apache", "32.0.14-apache"],
  ["ghost:5.118.1-alpine", "6-alpine 6.59-alpine 6.59.0-alpine 6.59.0-alpine3.23 6.59.0", "6.59.0-alpine"],
  ["eclipse-temurin:21.0.7_6-jre", "8u502-b07-jre 21.0.12_8-jre 21.0.12_8-jre-noble 25.0.4_7-jre", "21.0.12_8-jre"],
  ["tomcat:11.0.6-jre21-temurin-noble", "11.0.25-jre21-temurin-noble 11.0.25-jre25-temurin-noble 11.0.25-jre21-temurin-jammy", "11.0.25-jre21-temurin-noble"],
  ["influxdb:2.7.11", "1.12.4 2.8.0 2.9 2.9.1 3.11.2-core", "2.9.1"],
  ["eclipse-mosquitto:2.0.21", "2.0.22 2.0.22-openssl 2.1-alpine 2.1.2-alpine", "2.0.22"],
  ["sonarqube:9.9.8-community", "25.4.0.105899-community 26.8.0.126808-community 2026.4.1-developer", "25.4.0.105899-community"],
  ["registry:2.8.3", "3.0.0 3.1.1", "3.1.1"],
  ["telegraf:1.34-alpine", "1.38-alpine 1.39 1.39-alpine", "1.39-alpine"],
];

/** Read as Git tags of the makers' repositories, after which they name their images. */
// prettier-ignore
const gitTags: readonly Row[] = [
  ["linuxserver/mariadb:11.4.5-r2-ls192", "11.4.11-r0-ls218 11.4.12-r0-ls223 11.4.12-r0-ls224 11.8.8-r0-ls225", "11.4.12-r0-ls224"],
  ["linuxserver/qbittorrent:5.1.4-r3-ls453", "5.2.3_v2.0.13-ls468 5.2.3_v2.0.13-ls469 libtorrentv1-5.2.3_v1.2.20-ls126 14.3.9.99202110311443-7435-01519b5e7ubuntu20.04.1-ls166", "5.2.3_v2.0.13-ls469"],
  ["linuxserver/sonarr:4.0.17.2952-ls311", "4.0.17.2952-ls314 develop-4.0.18.2978-ls176 4.0.19.2979-ls316", "4.0.19.2979-ls316"],
  ["linuxserver/plex:1.43.1.10611-1e34174b1-ls304", "1.43.2.10687-563d026ea-ls313 1.43.3.10828-00f62d37d-ls315 1.43.3.10828-00f62d37d-ls314", "1.43.3.10828-00f62d37d-ls315"],
  ["pihole/pihole:2025.10.2", "2025.11.1 2026.02.0 2026.07.2", "2026.07.2"],
  ["minio/minio:RELEASE.2025-04-22T22-12-26Z", "RELEASE.2025-04-08T15-41-24Z RELEASE.2025-09-06T17-38-46Z RELEASE.2025-09-07T16-13-09Z", "RELEASE.2025-09-07T16-13-09Z"],
  ["vaultwarden/server:1.35.5", "1.35.8 1.36.0 1.37.2", "1.37.2"],
  ["adguard/adguardhome:v0.107.76", "v0.107.79 v0.108.0-b.90", "v0.107.79"],
  ["cloudflare/cloudflared:2026.6.1", "2026.7.3 2026.8.2", "2026.8.2"],
];

/** Derived: written in the form that their makers use, and not read there. */
// prettier-ignore
const derived: readonly Row[] = [
  ["itzg/minecraft-server:2026.5.4-java21", "2026.8.1 2026.8.1-java21 2026.8.1-java25 java21", "2026.8.1-java21"],
  ["gitlab/gitlab-ce:19.3.0-ce.0", "19.4.2-ce.0 19.5.10-ce.0 19.6.3-ce.0 nightly", "19.5.10-ce.0"],
  ["ghcr.io/goauthentik/server:2024.8.3", "2024.10.5 2025.2.4 2025.10.1", "2024.10.5"],
];

const rows = [...official, ...gitTags, ...derived];

/** All images have one build time, so the tags alone decide. */
function choiceOf(image: string, list: string) {
  const tags = list.split(" ");
  return choose(
    { app: "one", path: "apps[0].image", image, together: [], pullSecret: undefined },
    {
      tags: () => Promise.resolve({ own: tags, common: tags }),
      build: () => Promise.resolve({ digest: "", time: 0, version: "" }),
    },
  );
}

it("finds the right newer tag for 37 of 40 images, and calls none current", async () => {
  const missed: Record<string, string> = {};
  for (const [image, tags, expected] of rows) {
    const { state, next = "" } = await choiceOf(image, `${tagOf(image)} ${tags}`);
    if (tagOf(next) !== expected) missed[image] = tagOf(next) || state;
  }
  expect(new Set(rows.map(([image]) => image.replace(/:.*/, ""))).size).toBe(40);
  expect(missed).toEqual({
    // Another release of Debian, and a further number.
    "golang:1.24.2-bullseye": "unordered",
    "sonarqube:9.9.8-community": "unordered",
    // Authentik must not skip a release, which its tags do not show.
    "ghcr.io/goauthentik/server:2024.8.3": "2025.10.1",
  });
});

it.each([
  ["nginx:1.31.4-alpine3.24", "current"],
  ["alpine:3.24.1", "current"],
  ["haproxy:3.4.3", "current"],
  ["python:3.14.7-slim-bookworm", "current"],
  ["wordpress:7.1.0-php8.4-apache", "current"],
  ["adguard/adguardhome:v0.107.79", "current"],
  ["linuxserver/sonarr:4.0.19.2979-ls316", "current"],
  ["eclipse-mosquitto:2.0.22", "unordered"],
  ["influxdb:2.9.1", "unordered"],
])("calls %s, the last of its form, %s", async (image, state) => {
  const [, tags = ""] = rows.find(([one]) => one.split(":")[0] === image.split(":")[0]) ?? [];
  expect(await choiceOf(image, tags)).toMatchObject({ state });
});

it.each([
  ["1.27.0-alpine3.19", "1.29.1-alpine3.22"],
  ["2025-01-15", "2025-09-30"],
  ["2025-12-31", "2026-01-02"],
  ["0.14.1", "0.14.3"],
  ["v25.12-ls237", "v25.12.9-ls251"],
  ["v25.11.6-ls236", "v25.12-ls237"],
  ["1.2-r5", "1.2.1-r0"],
  ["8u452-b09-jre", "8u502-b07-jre"],
  ["16.4.0-debian-12-r9", "16.4.0-debian-12-r10"],
  ["1.2.3-20250428", "1.2.3-20260803"],
])("leads from %s to %s, and not back", async (older, newer) => {
  const tags = `${older} ${newer}`;
  expect(await choiceOf(`me/web:${older}`, tags)).toMatchObject({ newer, next: `me/web:${newer}` });
  expect(await choiceOf(`me/web:${newer}`, tags)).toEqual({ state: "current" });
});

it("takes each 0.x for a major version, which only an update by name writes", async () => {
  expect(await choiceOf("headscale/headscale:v0.26.1", "v0.27.1 v0.28.0 v0.29.2")).toEqual({
    state: "outdated",
    majors: ["v0.27.1", "v0.28.0", "v0.29.2"],
    next: "headscale/headscale:v0.27.1",
  });
});

it("takes the newest numbered build, whatever its precision", async () => {
  const choice = await choiceOf(
    "linuxserver/bookstack:v25.05-ls207",
    "v25.12-ls237 v25.12.9-ls251",
  );
  expect(choice.newer).toBe("v25.12.9-ls251");
});
