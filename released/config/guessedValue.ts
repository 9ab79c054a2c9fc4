export * from "../../config/checks/input/guessedValue";
