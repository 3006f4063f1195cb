// The same application in each router. The header x-router selects one.
import { Router } from "@aws-lambda-powertools/event-handler/http";
import serverlessExpress from "@codegenie/serverless-express";
import express from "express";
import serverlessHttp from "serverless-http";

const PAGES = {
  "/": "home",
  "/orders": "all orders",
  "/user/orders": "own orders",
  "/admin/keys": "secret",
};

/** @param {string} base */
function withExpress(base) {
  const routes = express.Router();
  for (const [path, text] of Object.entries(PAGES))
    routes.get(path, (_, response) => response.send(text));
  routes.get("/items/:id", (request, response) => response.send(request.params.id));
  routes.get("/query", (request, response) => response.send(String(request.query.q)));
  routes.get("/cookies", (request, response) =>
    response.set("set-cookie", ["c=3", "d=4"]).send(request.headers.cookie),
  );
  routes.post("/echo", express.text({ type: "*/*" }), (request, response) =>
    response.status(201).send(request.body),
  );
  routes.get("/image", (_, response) => response.type("png").send(Buffer.from([0, 255])));
  return express()
    .set("env", "test")
    .use(base || "/", routes);
}

/** @param {string} base */
function withPowertools(base) {
  const app = new Router(base ? { prefix: base } : {});
  for (const [path, text] of Object.entries(PAGES)) app.get(path, () => new Response(text));
  app.get("/items/:id", ({ params }) => new Response(params.id));
  app.get("/query", ({ req }) => new Response(String(new URL(req.url).searchParams.getAll("q"))));
  app.get("/cookies", ({ req, res }) => {
    for (const cookie of ["c=3", "d=4"]) res.headers.append("set-cookie", cookie);
    return new Response(req.headers.get("cookie"));
  });
  app.post("/echo", async ({ req }) => new Response(await req.text(), { status: 201 }));
  app.get(
    "/image",
    () => new Response(Buffer.from([0, 255]), { headers: { "content-type": "image/png" } }),
  );
  return app.resolve.bind(app);
}

// As on AWS, these routers must be told the named stage of an HTTP API.
const [plain, staged] = ["", "/prod"].map((base) => ({
  powertools: withPowertools(base),
  "serverless-http": serverlessHttp(withExpress(base), { binary: ["image/*"] }),
  "serverless-express": serverlessExpress({ app: withExpress(base) }),
}));

/** @type {(event: any, context: object) => Promise<object>} */
export const handler = async (event, context) =>
  (event.requestContext.apiId === "app-staged" ? staged : plain)[event.headers["x-router"]](
    event,
    context,
  );
