/** Envoy expands it to the peer's address, or to the one that the outermost proxy of `gateway.proxy` has seen. */
export const visitorAddress = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

/** The filters of each rule with a backend. Envoy alone only appends to `X-Forwarded-For`, and keeps the others. */
export function visitorFilters(proxy?: object, alwaysRemoved: readonly string[] = []) {
  const set = ["X-Forwarded-For", "X-Real-IP"].map((name) => ({ name, value: visitorAddress }));
  // The owner's proxy may set these two for an application.
  const remove = [...new Set(alwaysRemoved.concat(proxy ? [] : ["Forwarded", "X-Forwarded-Host"]))];
  const requestHeaderModifier = { set, ...(remove.length > 0 && { remove }) };
  return [{ type: "RequestHeaderModifier", requestHeaderModifier }];
}
