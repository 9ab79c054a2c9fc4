export * from "../../config/file/rewriteGuard";
