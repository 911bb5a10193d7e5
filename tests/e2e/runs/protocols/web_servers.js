// The same routes over HTTP/1.1 on port 8000, and over HTTP/2 on port 9000.
const http = require("http");
const http2 = require("http2");

function handle(request, response) {
  const [, route, status] = request.url.split("/");
  response.statusCode = Number(status ?? 200);
  if (route === "echo") request.pipe(response);
  if (route === "status") response.end("a body");
  if (route === "large") response.end("0123456789".repeat(500));
  if (route === "slow") {
    response.write("one ");
    setTimeout(() => response.end("two"), 300);
  }
}

http.createServer(handle).listen(8000);
http2.createServer(handle).listen(9000);
