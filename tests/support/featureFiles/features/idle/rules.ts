throw new Error("a file of a feature that is off was loaded");
