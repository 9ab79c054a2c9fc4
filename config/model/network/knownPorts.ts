/** Ports of servers that speak no HTTP. */
export const otherProtocols: Readonly<Record<number, string>> = {
  1_883: "MQTT",
  3_306: "MariaDB",
  5_432: "PostgreSQL",
  5_672: "AMQP",
  6_379: "Redis",
  11_211: "memcached",
  25_565: "Minecraft",
  27_017: "MongoDB",
};

/** These usually have another protocol too, but get no warning. */
const unlikelyPorts = [
  21, 22, 25, 53, 110, 143, 389, 443, 465, 587, 636, 853, 993, 995, 2_022, 2_222, 3_478, 6_881,
  8_443, 9_200, 9_443, 22_000, 51_413,
];

export const mayBeHttp = (port: number): boolean =>
  !(port in otherProtocols) && !unlikelyPorts.includes(port);
