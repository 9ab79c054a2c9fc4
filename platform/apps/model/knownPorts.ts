/** Ports of servers that speak no HTTP. */
export const otherProtocols: Readonly<Record<number, string>> = {
  1883: "MQTT",
  3306: "MariaDB",
  5432: "PostgreSQL",
  5672: "AMQP",
  6379: "Redis",
  11211: "memcached",
  25565: "Minecraft",
  27017: "MongoDB",
};

/** These usually have another protocol too, but get no warning. */
const unlikelyPorts = [
  21, 22, 25, 53, 110, 143, 389, 443, 465, 587, 636, 853, 993, 995, 2022, 2222, 3478, 6881, 8443,
  9200, 9443, 22000, 51413,
];

export const mayBeHttp = (port: number): boolean =>
  !(port in otherProtocols) && !unlikelyPorts.includes(port);
