/** etcd starts with five. Its tuning guide asks for ten round trips, and a heartbeat is about one round trip. */
export const heartbeatsPerElection = 10;

/** etcd rejects longer election timeouts. */
export const maximumElectionMilliseconds = 50_000;
