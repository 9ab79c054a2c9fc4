export * from "../../../catalog/apps/qbittorrent";
