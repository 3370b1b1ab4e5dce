// node validate.mjs TOOLS FILE: checks each object of a Kubernetes manifest against the API's schema.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";

const [tools, file] = process.argv.slice(2);
const load = createRequire(`${tools}/`);
const { parseAllDocuments } = load("yaml");

for (const document of parseAllDocuments(readFileSync(file, "utf8"))) {
  if (document.errors.length > 0) throw document.errors[0];
  const object = document.toJS();
  // By its path, since the package exports its modules only to `import`, which would look beside this file.
  const models = await import(pathToFileURL(`${tools}/node_modules/kubernetes-models/${object.apiVersion}/index.js`));
  new models[object.kind](object).validate();
}
