export * from "../../config/sections/absentKeys";
