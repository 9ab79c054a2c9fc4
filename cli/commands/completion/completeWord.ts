/** The first word with which a shell asks for the candidates of the other words. */
export const completeWord = "__complete";
