export * from "../../../../components/inference/proxy/sessionCookie";
