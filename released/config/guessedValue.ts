export * from "../../config/guessedValue";
