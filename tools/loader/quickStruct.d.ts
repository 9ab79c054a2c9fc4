import type { Struct } from "google-protobuf/google/protobuf/struct_pb";

export function speedUpStruct(struct: typeof Struct): void;
