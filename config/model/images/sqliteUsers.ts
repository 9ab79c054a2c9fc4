import { repositoryOf } from "./imageName";

/* Which programs keep their data in SQLite, as far as an image and its settings tell. */

/** Programs that have SQLite unless they get a database server. */
const sqliteImages =
  /\/(actual-server|audiobookshelf|bazarr|calibre-web|emby|embyserver|filebrowser|forgejo|freshrss|gitea|gotify\/server|grafana(-oss)?|grocy|headscale|heimdall|home-?assistant|jellyfin|jellyseerr|karakeep|kavita|komga|lidarr|linkding|mealie|memos|n8n|navidrome|nextcloud|nginx-proxy-manager|ntfy|open-webui|overseerr|paperless-ngx|photoprism|pihole|plex|pms-docker|pocket-id|pocketbase|prowlarr|radarr|readarr|seerr|sonarr|tautulli|trilium|uptime-kuma|vaultwarden\/server|vikunja|wallabag|wallos)$/;

const namesServer = /postgres|mysql|mariadb|\bPGHOST\b|(DB|DATABASE)_*HOST/i;

/** @param settings its variables as `NAME=value`, its arguments and its files, as one text */
export const seemsToUseSqlite = (image: string, settings: string): boolean =>
  /[=:] *["']?sqlite|\/[\w.-]+\.(sqlite3?|db)(?![\w./])|SQLITE\w*=\S/im.test(settings) ||
  (sqliteImages.test(repositoryOf(image)) && !namesServer.test(settings));

/** A value of `sqlite` for the usual names in volumes. A file that is no database of SQLite stays as it is. */
export const sqlitePatterns = (directories: readonly string[]): readonly string[] =>
  directories.flatMap((path) => [`${path}/**/*.db`, `${path}/**/*.sqlite*`]);
