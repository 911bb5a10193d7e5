import gyre.Gyre;
import gyre.Gyre.Op;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;

public final class Coins extends Gyre.Workload<Void> {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    Coins() {
        checker = "serial";
        checkerOptions = Map.of("observe", List.of("balance"));
    }

    @Override
    protected Op generate(Gyre.Draw draw) {
        return Op.of(draw.choice("earn", "spend"));
    }

    @Override
    protected Object invoke(String node, Op op) throws IOException, InterruptedException {
        var url = URI.create("http://" + node + ":8000/" + op.f() + "/" + op.string("key"));
        var response = CLIENT.send(HttpRequest.newBuilder(url).POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString());
        if (response.statusCode() >= 500) throw new IOException("HTTP " + response.statusCode());
        if (response.statusCode() >= 400) throw new Gyre.Fail("HTTP " + response.statusCode());
        return response.body();
    }

    public static void main(String[] arguments) {
        Gyre.run(Coins::new);
    }
}
