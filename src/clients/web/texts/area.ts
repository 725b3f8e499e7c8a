export type Texts = Record<string, [english: string, chinese: string]>;
