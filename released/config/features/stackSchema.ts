export { type StackSchema, stackSchemaOf } from "../../../config/sections/stackSchema";
