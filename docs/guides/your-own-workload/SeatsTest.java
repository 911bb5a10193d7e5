import gyre.Gyre;
import org.junit.Test;

/** Runs gyre from JUnit. The first test fails until the server is fixed. */
public class SeatsTest {
    @Test
    public void savedFailures() {
        Gyre.replay("seeds");
    }

    @Test
    public void aShortSweep() {
        Gyre.sweep("default", "--seeds", "1-1", "--time-limit", 1);
    }
}
