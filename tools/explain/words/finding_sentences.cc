#include "tools/explain/words/finding_sentences.h"

#include <algorithm>
#include <iterator>

namespace gyre {
namespace {

#define STDOUT_RULE "stdout carries messages only, one JSON object a line: write logs to stderr."
#define OWN_NAME "It must be the node's own name, \"{node}\""
#define TAKE_REPLIES "Clients take replies only: set in_reply_to to the msg_id of the request."
#define UNREADABLE "wrote an assertion that cannot be read: "
#define BUSIEST "of the nodes {busiest} sent the most, {most}"
#define SET_IN_REPLY_TO "Set in_reply_to to the msg_id of the request, here {msg_id}."
#define SOURCE_LINE "< at {file}:{number}><, in {function}>"
#define LAST_LINES "<\nlast lines on stdout:{stdout}><\nlast lines on stderr:\n{stderr}>"

#define FLOAT64 \
  "a JSON library that reads or writes integers as float64 rounds neighbouring ones to one number. Have it keep " \
  "integers, or use strings.\n  received: {received}"
#define LOST_FROM \
  "{file}, from byte {from} on<, and {after_failed_sync} that came after a failed sync to the same blocks>"

constexpr Sentence kSentences[] = {
    // Lines on stdout.
    {"begun-object", Lead::kNameAndTime,
     "wrote a line that is only the beginning of an object: {line}\n"
     "Write each message on one line, without indentation: {one_line}."},
    {"body-no-object", Lead::kNameAndTime,
     "wrote a line whose \"body\" is not an object: {line}\n"
     "A message looks like \\{\"src\": \"n1\", \"dest\": \"c1\", \"body\": \\{\"type\": \"echo_ok\"}}."},
    {"empty-line", Lead::kNameAndTime,
     "wrote an empty line.\nEnd each message with one newline ({newline}), and write none before it."},
    {"long-line", Lead::kNameAndTime,
     "wrote a line of {bytes} bytes, above the limit of {limit}: {line}\nSend less in one message."},
    {"misspelt-destination", Lead::kNameAndTime,
     "sent a message to \"{dest}\", and there is no such node: {line}\nDid you mean {meant}?"},
    {"no-body", Lead::kNameAndTime,
     "wrote a line without a \"body\": {line}\n"
     "A message looks like \\{\"src\": \"n1\", \"dest\": \"c1\", \"body\": \\{\"type\": \"echo_ok\"}}."},
    {"no-dest", Lead::kNameAndTime,
     "wrote a line without a string \"dest\": {line}\nEvery message names its destination."},
    {"no-json", Lead::kNameAndTime, "wrote a line that is {error}: {line}\n" STDOUT_RULE},
    {"no-message", Lead::kNameAndTime,
     "wrote a line that is no message: {line}\nstdout carries messages only. Write all else to stderr: {log}."},
    {"no-object", Lead::kNameAndTime, "wrote a line that is JSON, but not an object: {line}\n" STDOUT_RULE},
    {"printed-object", Lead::kNameAndTime,
     "wrote a line that is an object, but not JSON: {line}\nEncode it: {encode}."},
    {"src-no-string", Lead::kNameAndTime, "wrote a line whose \"src\" is not a string: {line}\n" OWN_NAME "."},
    {"src-of-another", Lead::kNameAndTime,
     "wrote a line whose \"src\" is \"{src}\": {line}\n" OWN_NAME " (or a client's, to forward a request)."},
    {"sent-for-another", Lead::kName,
     "sent a message whose \"src\" is another node, \"{src}\": {line}\n"
     "It was delivered, as in Maelstrom. Unless this is intended, set \"src\" to the node's own name, \"{node}\"."},
    {"src-of-client", Lead::kNameAndTime,
     "wrote a line whose \"src\" is the client \"{src}\", though it is a reply: {line}\n"
     "In a reply, \"src\" is the node's own name, \"{node}\", and \"dest\" is the \"src\" of the request."},
    {"unknown-destination", Lead::kNameAndTime,
     "sent a message to \"{dest}\", and there is no such node: {line}\n"
     "The nodes' names come with init; reply to the \"src\" of a request."},

    // Replies that clients did not await.
    {"reply-to-nobody", Lead::kName,
     "sent {client} {received}{at}: {client} has sent no request {request}. " TAKE_REPLIES},
    {"reply-to-nothing", Lead::kName, "sent {client} {received}{at}: it has no in_reply_to. " TAKE_REPLIES},
    {"second-reply", Lead::kName,
     "sent {client} {received}{at}: request {request} of {client} was answered before. Answer each request once."},

    // Replies that do not fit their requests.
    {"misfit", Lead::kName,
     "answered {request} with something other than {expected}: {misfit}.\n  sent:     {sent}\n  expected: {shape} or "
     "{error_shape}\n  received: {received}\n  to do:    {to_do}"},
    {"keep-keys", Lead::kNone, "answer each {request} with keys that it names, and no others."},
    {"keep-micro-ops", Lead::kNone,
     "answer each {request} with its own micro-operations, in their order: the same f and key, what is written as it "
     "was sent, and only the null of each read replaced by what was read."},
    {"keep-shape", Lead::kNone,
     "answer each {request} with that shape (more members are allowed), and set in_reply_to to the msg_id of the very "
     "request that is answered."},
    {"changed-part", Lead::kNone, "its {part} is {found}, not {wanted}"},
    {"micro-op", Lead::kNone, "micro-operation {number}, {sent_op}, came back as {received_op}: {misfit}"},
    {"micro-ops", Lead::kNone, "it has {found} micro-operations, but {wanted} were sent"},
    {"no-field", Lead::kNone, "it has no \"{field}\""},
    {"no-micro-op", Lead::kNone, "it is no list of f, key and value"},
    {"other-type", Lead::kNone, "its type is \"{type}\", not \"{expected}\"<: that answers a \"{answers}\">"},
    {"reply-no-object", Lead::kNone, "it is {found}, not an object"},
    {"type-of-request", Lead::kNone, "its type is \"{type}\", not \"{expected}\": that is a request"},
    {"unasked-key", Lead::kNone, "it has key {key}, which was not asked for"},
    {"wrong-field", Lead::kNone, "its \"{field}\" should be {wanted}, but is {found}"},
    {"wrong-part", Lead::kNone, "its \"{field}\" should be {wanted}, but has {part}"},
    {"wrong-read", Lead::kNone, "what it read should be {wanted}, but is {found}"},
    {"is-boolean", Lead::kNone, "a boolean"},
    {"is-integer", Lead::kNone, "an integer"},
    {"is-list", Lead::kNone, "a list"},
    {"is-list-or-null", Lead::kNone, "a list or null"},
    {"is-null", Lead::kNone, "null"},
    {"is-number", Lead::kNone, "a number"},
    {"is-object", Lead::kNone, "an object"},
    {"is-offset", Lead::kNone, "an offset, an integer of 64 bits"},
    {"is-string", Lead::kNone, "a string"},
    {"is-written-or-null", Lead::kNone, "a value that was written, or null"},

    // Replies that do, and of which something is to be told.
    {"not-supported", Lead::kName,
     "does not support {request} (error 10), so it is not asked for it again, and not judged by it"},
    {"null-list", Lead::kName,
     "answered {request} with \"{field}\" null, which is taken for an empty list. Go writes a nil slice so: "
     "make(\\[]any, 0) is written as \\[].\n  received: {received}"},
    {"rounded-echo", Lead::kName, "answered {request} with \"{field}\" {number}, but {sent} was sent: " FLOAT64},
    {"rounded-field", Lead::kName, "answered {request} with \"{field}\" {number}, a float64 beyond 2^53: " FLOAT64},
    {"rounded-part", Lead::kName,
     "answered {request} with \"{field}\" that has {number}, a float64 beyond 2^53: " FLOAT64},

    // Ends of nodes, and what they were doing at the end of the run.
    {"busy-loop", Lead::kName,
     "asked {polls} times whether there is input, which makes the run slow.\n"
     "Let it wait: read without O_NONBLOCK, or poll with a time-out."},
    {"client-ended", Lead::kName, "[ended with] {how}{at}: a client must end with exit 0." LAST_LINES},
    {"client-failed", Lead::kName, "[failed:] {headline}\nIt ended with {how}{at}." LAST_LINES},
    {"client-unfinished", Lead::kName,
     "[was still running] {limit_ns} after the workload had finished, so its result is unknown.\n"
     "Make it exit when it is done, or raise --rpc-timeout to wait longer."},
    {"ended", Lead::kName, "[ended with] {how}{at}: a node must run until the end of the test." LAST_LINES},
    {"ended-by-disk", Lead::kName,
     "[ended with] {how}{at}, after its disk had failed. It starts again when that is repaired." LAST_LINES},
    {"more-findings", Lead::kName,
     "was found at fault {count} times ({kind}); the first {listed} are listed, the journal has all."},
    {"service-ended", Lead::kName, "[ended with] {how}{at}: {error}" LAST_LINES},
    {"unread-line", Lead::kName, "has read nothing since {read_ns}; 1 line of its stdin is unread<; {why}>"},
    {"unread-lines", Lead::kName, "has read nothing since {read_ns}; {lines} lines of its stdin are unread<; {why}>"},
    {"awaits-answer", Lead::kNone,
     "it seems to wait for {asked}'s answer.\nThe answer comes on stdin, too: the loop that reads it must go on while "
     "a "
     "handler waits, in a thread of its own."},
    {"loops", Lead::kNone,
     "one of its threads is in a loop until another thread changes a variable.\n"
     "If that other thread waits, too, neither ever goes on."},
    {"sleeps", Lead::kNone,
     "it was in sleep.\nWhile a handler sleeps, the node reads nothing: let another thread wait."},

    // Commands that do not end.
    {"deadlock", Lead::kName, "[is deadlocked]: no thread can run, and none waits for a time.{threads}"},
    {"time-limit", Lead::kName,
     "[has not ended] after {now_ns} of virtual time; --time-limit SECONDS allows more.{threads}"},
    {"more-threads", Lead::kNone, "\nand {count} more threads"},
    {"thread-runs", Lead::kNone, "\nthread {thread} ({name}) runs" SOURCE_LINE},
    {"thread-waits", Lead::kNone, "\nthread {thread} ({name}) waits in {call}" SOURCE_LINE},

    // Nodes that started again, or were to leave the cluster.
    {"silent-after-restart", Lead::kName,
     "did not answer {request} within {limit_ns} of virtual time after it was started again; it must answer {expected} "
     "with in_reply_to = the request's msg_id."},
    {"stays", Lead::kName,
     "does not know how to leave the cluster, and stays: {received}\n--nemesis member is for programs that do."},
    {"wrong-after-restart", Lead::kName,
     "answered {request} with {received} after it was started again; it must answer {expected}."},

    // Assertions.
    {"assertion-false", Lead::kName, "asserts \"{message}\", which was false<: {details}>< ({place})>"},
    {"assertion-no-json", Lead::kName, UNREADABLE "{error}: {line}"},
    {"assertion-reached", Lead::kName, "reached \"{message}\", which must never be reached<: {details}>< ({place})>"},
    {"assertion-without-condition", Lead::kName, UNREADABLE "its condition is neither true nor false: {line}"},
    {"assertion-without-message", Lead::kName, UNREADABLE "it has no message: {line}"},
    {"assertion-without-type", Lead::kName,
     UNREADABLE "its assert_type is not always, sometimes or reachability: {line}"},

    // What the host saw of a node's programs, and what it could not allow.
    {"counting-loop", Lead::kNode,
     "counts how often it looks at memory until another thread changes it: real time decided when that one got its "
     "turn"},
    {"crash", Lead::kNode, "ended before its call of {call} at {now_ns}"},
    {"disk-error", Lead::kNode, "got {error} from {call} of {file}: a fault of its disk"},
    {"foreign-address", Lead::kNode,
     "tried to bind to {address} and was refused (EADDRNOTAVAIL): that is no address of its own"},
    {"futex-operation", Lead::kNode, "futex operation {operation} is not supported; it failed with ENOSYS"},
    {"leak", Lead::kNode, "{finding} (<{place}, >virtual time {now_ns})"},
    {"let-out", Lead::kNode, "was let out of the simulation, to {deed} (--allow-network)"},
    {"limit-memory", Lead::kNode,
     "was refused memory: each of its processes may have {limit_mib} MiB of it (--max-memory)"},
    {"limit-threads", Lead::kNode, "has {threads} threads and processes, the limit; making more fails (EAGAIN)"},
    {"log-limit", Lead::kNode,
     "wrote more than {limit_mib} MiB to stderr in one step (--max-output); the next {dropped} bytes are not kept"},
    {"many-unsynced-files", Lead::kNode,
     "changed more files without a sync than gyre may open here: a power failure does not reach all of them; raise "
     "`ulimit -n`"},
    {"moved-streams", Lead::kNode, "moved its stdout or stderr, and the writes that follow could not be watched"},
    {"no-disk", Lead::kNode,
     "has no disk of its own, as this machine denies namespaces (gyre doctor): no fault of the disk or the power "
     "reaches its files"},
    {"no-loopback", Lead::kNode,
     "uses sockets, and gyre cannot wait for their packets: it has no loopback interface itself"},
    {"no-network", Lead::kNode,
     "tried to {deed} {address}, and this machine cannot carry that: see \"tap device\" in gyre doctor"},
    {"not-on-disk", Lead::kNode,
     "changed {path}, which is not on its own disk: no fault of the disk or the power reaches it; have it write below "
     "its working directory"},
    {"output-limit", Lead::kNode,
     "wrote more than {limit_mib} MiB to stdout in one step (--max-output) and was ended; print only messages there, "
     "and logs to stderr"},
    {"outside", Lead::kNode,
     "tried to {deed} {address} and was refused (EACCES): that is no node of the run; --allow-network lets it out"},
    {"own-descriptors", Lead::kNode,
     "has a thread with descriptors of its own, which may be taken for those of its process"},
    {"partial-line", Lead::kNode,
     "ended in the middle of a line, without a newline: {line}\n"
     "It was not sent: end each message with a newline, and flush stdout."},
    {"raw-socket", Lead::kNode,
     "tried to make a raw socket and was refused (EPERM): packets hold numbers that the kernel draws"},
    {"real-file-times", Lead::kNode, "looked at the times of a file that could not be made virtual: {error}"},
    {"refused-call", Lead::kNode, "called {call} and was refused (EPERM): it would leave the node's surroundings"},
    {"revealing-file", Lead::kNode, "opened {path}, which reveals the machine's state"},
    {"shared-port", Lead::kNode,
     "shares a port between sockets, and which of them gets what comes is the kernel's choice"},
    {"socket-family", Lead::kNode,
     "tried to make a socket of address family {family} and was refused (EAFNOSUPPORT): it would lead out of the node"},
    {"still-running", Lead::kNodeSays, "{thread} was still running when a signal ended the run"},
    {"stuck", Lead::kNodeSays,
     "{thread} was still running after {limit_ns} of wall time in one step, at virtual time {now_ns}: does it loop for "
     "ever? --step-wall-limit SECONDS allows more."},
    {"surroundings", Lead::kNode, "{loss}"},
    {"terminal", Lead::kNode, "opened {path}: the kernel moves a terminal's data in its own time"},
    {"unreplaced-code", Lead::kNode,
     "made code in {memory} in which instructions that read the machine could not be replaced"},
    {"unreplaced-file", Lead::kNode, "opened {path}, whose content could not be replaced"},
    {"unreplaced-instruction", Lead::kNode, "an instruction of {file} that reads the machine could not be replaced"},
    {"unsearched-code", Lead::kNode,
     "made code in {memory} in which instructions that read the machine could not be searched for"},
    {"unseen-code", Lead::kNode,
     "wrote {instruction}< and {more} more> into executable memory, where no call shows it ({memory}, {address}): if "
     "it "
     "ran, it read the machine"},
    {"untraced-process", Lead::kNode, "tried to make a namespace or an untraced process and was refused (EPERM)"},

    // What a fault of its disk or its power took from a node.
    {"flipped-bit", Lead::kNone, "on the disk of {node} bit {bit} of byte {byte} of {file} was flipped"},
    {"power", Lead::kName, "lost {lost}"},
    {"lost-all-writes", Lead::kNone, "all {lost} unsynced writes to " LOST_FROM},
    {"lost-creation", Lead::kNone, "the creation of {path}"},
    {"lost-exchange", Lead::kNone, "the exchange of {from} and {to}"},
    {"lost-in-files", Lead::kNone, "unsynced writes to {count} more files"},
    {"lost-last-write", Lead::kNone, "the last of {pending} unsynced writes to " LOST_FROM},
    {"lost-last-writes", Lead::kNone, "the last {lost} of {pending} unsynced writes to " LOST_FROM},
    {"lost-names", Lead::kNone, "{count} earlier changes of names"},
    {"lost-only-write", Lead::kNone, "the only unsynced write to " LOST_FROM},
    {"lost-removal", Lead::kNone, "the removal of {path}"},
    {"lost-renaming", Lead::kNone, "the renaming of {from} to {to}"},
    {"lost-some-writes", Lead::kNone, "{lost} of {pending} unsynced writes to " LOST_FROM},

    // Why a node did not pass the setup. Nodes fail alike, most often: they may differ in what follows the |.
    {"answer-no-message", Lead::kName, "did not answer {request}. It |{wrote}"},
    {"answer-to-another", Lead::kName,
     "answered {request} with |{received}, whose in_reply_to is that of another request.\n" SET_IN_REPLY_TO},
    {"answer-to-nothing", Lead::kName,
     "answered {request} with |{received}, which has no in_reply_to.\n" SET_IN_REPLY_TO},
    {"answer-to-string", Lead::kName,
     "answered {request} with |{received}, whose in_reply_to is a string.\n" SET_IN_REPLY_TO},
    {"answer-without-newline", Lead::kName,
     "answered {request} without a newline at the end, which was not sent: |{line}\n"
     "End each message with a newline, and flush stdout."},
    {"container-ended", Lead::kName, "ended ({how}) before it was ready."},
    {"container-late", Lead::kName,
     "was not ready within {limit_ns} of virtual time: not healthy or, if others wait for its end, not done. "
     "Raise --init-timeout if it needs longer."},
    {"container-unready", Lead::kName, "did not get ready: |{why}"},
    {"ended-early", Lead::kName, "ended ({how}) before answering {request}."},
    {"ended-without-reading", Lead::kName,
     "ended ({how}) before answering {request}. Does it read stdin in a loop?\n"
     "With a library, a call at the end starts that loop: {run}."},
    {"no-answer", Lead::kName,
     "did not answer {request} within {limit_ns} of virtual time; it must answer {expected} with in_reply_to = the "
     "request's msg_id."},
    {"no-answer-in-sleep", Lead::kName, "did not answer {request} within {limit_ns} of virtual time, still in sleep."},
    {"wrong-answer", Lead::kName, "answered {request} with |{received}; it must answer {expected}."},
    {"wrote-nothing", Lead::kName,
     "read init and [wrote nothing]. Is the reply still in a buffer?\nFlush stdout after each line: {flush}."},

    // Other reasons why a run ended early.
    {"setup-failed", Lead::kNone, ""},  // a sentence for each of its failures
    {"asked-to-end", Lead::kNone, "a signal asked for it; what was seen until then is kept"},
    {"livelock", Lead::kNone,
     "{events} events happened{at} and time did not move on; " BUSIEST
     ". Give messages a delay (--jitter, --latency)."},
    {"message-limit", Lead::kNone,
     "the run had sent {sent} messages{at}, its limit; " BUSIEST
     ". Look for messages that call forth each other without end, or raise --max-messages."},
    {"storm", Lead::kNone,
     "the run has been invalid since {since_ns}, and {sent} messages were sent since then<, {an_operation} for each "
     "operation>; " BUSIEST ". Look for a node that answers each message with several."},
    {"until", Lead::kNone, "it was to stop at {until_ns}"},
};

}  // namespace

absl::Span<const Sentence> Sentences() { return kSentences; }

const Sentence* FindSentence(std::string_view what) {
  const auto found = std::find_if(std::begin(kSentences), std::end(kSentences),
                                  [&](const Sentence& sentence) { return sentence.what == what; });
  return found == std::end(kSentences) ? nullptr : found;
}

}  // namespace gyre
