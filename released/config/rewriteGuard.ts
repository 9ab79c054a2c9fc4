export * from "../../config/rewriteGuard";
