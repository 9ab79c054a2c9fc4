export * from "../../config/sections/values/cleanForm";
