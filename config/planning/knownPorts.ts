import { databasePorts } from "./databaseImages";

/** Of databases and brokers. */
export const usualPorts: Readonly<Record<string, number>> = {
  elasticsearch: 9_200,
  memcached: 11_211,
  rabbitmq: 5_672,
  ...databasePorts,
};

const otherProtocols = new Set(
  [
    21, 22, 25, 53, 110, 143, 389, 443, 465, 587, 636, 853, 993, 995, 1_883, 2_022, 2_222, 3_478,
    6_881, 8_443, 9_443, 22_000, 51_413,
  ].concat(Object.values(usualPorts)),
);

export const mayBeHttp = (port: number): boolean => !otherProtocols.has(port);
