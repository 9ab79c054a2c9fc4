/**
 * The field manager of all objects. The provider would draw another one at each creation, and an adopted object
 * would keep the fields of the manager before. Admission policies know the program and the commands by it.
 */
export const fieldManager = "hybrid";
