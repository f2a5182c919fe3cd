/** The bundler imports a compressed file as Base64. */
declare module "*.gz" {
  const base64: string;
  export default base64;
}

/** It imports a scenario as text. */
declare module "*.toml" {
  const text: string;
  export default text;
}
