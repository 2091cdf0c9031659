import { text } from "node:stream/consumers";
const { ELASTICSEARCH_URL: url, ELASTICSEARCH_CA: ca, ELASTICSEARCH_API_KEY: key, ELASTICSEARCH_LOGIN: login = "" } = process.env;
const { request } = await import(url.startsWith("https") ? "node:https" : "node:http");
const authorization = key ? `ApiKey ${key}` : `Basic ${btoa(login)}`;
const options = { method: "POST", ca, headers: { authorization, "Content-Type": "application/json" } };
const post = (path, body) => new Promise((resolve, reject) =>
  request(url + path, options, answer => text(answer).then(answer.statusCode < 300 ? resolve : reject, reject))
    .on("error", reject).end(JSON.stringify(body)));
await post("/shop-hello/_doc/javascript?refresh", { text: "hello from JavaScript" });
console.log(await post("/shop-hello/_search", { query: { match: { text: "javascript" } } }));
