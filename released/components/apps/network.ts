export { callerRule, limitedCallerRules, policySpec } from "../../../components/apps/networkPolicy";
export { type PathBackend, routeSpec } from "../../../components/gateway/routeSpec";
export { dnsRules, dnsRulesFor, tunnelRules } from "../../../components/home/clientRules";
export { backendRules, namespaced, tenantRules } from "../../../components/routing/routeRules";
