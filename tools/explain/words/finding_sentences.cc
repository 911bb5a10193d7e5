#include "tools/explain/words/finding_sentences.h"

#include <algorithm>
#include <iterator>

namespace gyre {
namespace {

#define STDOUT_RULE "stdout is only for messages, one JSON object per line. Write logs to stderr."
#define OWN_NAME "It must be the node's own name, \"{node}\""
#define TAKE_REPLIES "Clients only accept replies: set in_reply_to to the msg_id of the request."
#define UNREADABLE "wrote an assertion that gyre cannot parse: "
#define BUSIEST "The busiest node was {busiest}, which sent {most}"
#define SET_IN_REPLY_TO "Set in_reply_to to the msg_id of the request, here {msg_id}."
#define SOURCE_LINE "< at {file}:{number}><, in {function}>"
#define LAST_LINES \
  "<\nfailed assertion: {assertion}><\nlast lines on stdout:{stdout}><\nlast lines on stderr:\n{stderr}>"

#define CODE_PLACE "< at {place}><, in {function}>"
#define STACK_OF_THREAD "\n  {thread}< (and {others} more)>"
#define STORM_LIMIT "\nIf this traffic is intended, set --max-messages."
#define RECOVERY_LIMIT                                                                                       \
  "<\n{last_lines}><\nThis may be correct after {excuse}.><\nIf recovery needs more than {limit_ns}, raise " \
  "--recover-within.>"                                                                                       \
  "<\ngyre saw no timer that could end this, so it did not wait for all {cut_short_ns} of --recover-within.>"
#define FLOAT64                                                                                                     \
  "a JSON library that stores integers as float64 rounds large ones. Configure it to keep 64-bit integers, or use " \
  "strings.\n  received: {received}"
#define LOST_FROM \
  "{file}, starting at byte {from}<, plus {after_failed_sync} that followed a failed sync to the same blocks>"

constexpr Sentence kSentences[] = {
    // Lines on stdout.
    {"begun-object", Lead::kNameAndTime,
     "wrote a line that is an incomplete JSON object: {line}\n"
     "Write each message on one line, without indentation: {one_line}."},
    {"body-no-object", Lead::kNameAndTime,
     "wrote a line whose \"body\" is not an object: {line}\n"
     "A message looks like \\{\"src\": \"n1\", \"dest\": \"c1\", \"body\": \\{\"type\": \"echo_ok\"}}."},
    {"empty-line", Lead::kNameAndTime,
     "wrote an empty line.\nEnd each message with one newline ({newline}), and do not write a newline before it."},
    {"long-line", Lead::kNameAndTime,
     "wrote a line of {bytes} bytes, which exceeds the limit of {limit}: {line}\nSend smaller messages."},
    {"misspelt-destination", Lead::kNameAndTime,
     "sent a message to \"{dest}\", but there is no such node: {line}\nDid you mean {meant}?"},
    {"no-body", Lead::kNameAndTime,
     "wrote a line without a \"body\": {line}\n"
     "A message looks like \\{\"src\": \"n1\", \"dest\": \"c1\", \"body\": \\{\"type\": \"echo_ok\"}}."},
    {"no-dest", Lead::kNameAndTime,
     "wrote a line without a string \"dest\": {line}\nEvery message needs a destination."},
    {"no-json", Lead::kNameAndTime, "wrote a line that is {error}: {line}\n" STDOUT_RULE},
    {"no-message", Lead::kNameAndTime,
     "wrote a line that is not a message: {line}\n"
     "stdout is only for messages. Write everything else to stderr: {log}."},
    {"no-object", Lead::kNameAndTime, "wrote a line that is JSON, but not an object: {line}\n" STDOUT_RULE},
    {"printed-object", Lead::kNameAndTime,
     "wrote a line that looks like an object but is not JSON: {line}\nEncode it as JSON: {encode}."},
    {"src-no-string", Lead::kNameAndTime, "wrote a line whose \"src\" is not a string: {line}\n" OWN_NAME "."},
    {"src-of-another", Lead::kNameAndTime,
     "wrote a line whose \"src\" is \"{src}\": {line}\n" OWN_NAME " (or a client's, to forward a request)."},
    {"sent-for-another", Lead::kName,
     "sent a message whose \"src\" is another node, \"{src}\": {line}\n"
     "It was delivered, as in Maelstrom. Unless this is intended, set \"src\" to the node's own name, \"{node}\"."},
    {"src-of-client", Lead::kNameAndTime,
     "wrote a reply whose \"src\" is the client \"{src}\": {line}\n"
     "In a reply, \"src\" is the node's own name, \"{node}\", and \"dest\" is the \"src\" of the request."},
    {"unknown-destination", Lead::kNameAndTime,
     "sent a message to \"{dest}\", but there is no such node: {line}\n"
     "The init message lists the node names. Send replies to the \"src\" of a request."},

    // Unexpected replies to clients.
    {"reply-to-nobody", Lead::kName,
     "sent {client} {received}{at}: {client} never sent request {request}. " TAKE_REPLIES},
    {"reply-to-nothing", Lead::kName, "sent {client} {received}{at}: it has no in_reply_to. " TAKE_REPLIES},
    {"second-reply", Lead::kName,
     "sent {client} {received}{at}: request {request} of {client} already has a reply. Reply to each request only "
     "once."},

    // Replies that do not match their requests.
    {"misfit", Lead::kName,
     "did not reply to {request} with a valid {expected}: {misfit}.\n  sent:     {sent}\n  expected: {shape} or "
     "{error_shape}\n  received: {received}\n  fix:      {to_do}"},
    {"keep-keys", Lead::kNone, "reply to each {request} with only the keys that it requested."},
    {"keep-micro-ops", Lead::kNone,
     "reply to each {request} with the same micro-operations in the same order. Keep each f, key and written value "
     "unchanged. Replace only the null in each read with the value that was read."},
    {"keep-shape", Lead::kNone,
     "reply to each {request} in the expected format (extra fields are allowed), and set in_reply_to to the msg_id of "
     "that request."},
    {"changed-part", Lead::kNone, "its {part} is {found}, not {wanted}"},
    {"micro-op", Lead::kNone, "micro-operation {number}, {sent_op}, came back as {received_op}: {misfit}"},
    {"micro-ops", Lead::kNone, "it has {found} micro-operations, but {wanted} were sent"},
    {"no-field", Lead::kNone, "it has no \"{field}\""},
    {"no-micro-op", Lead::kNone, "it is not a list of f, key and value"},
    {"other-type", Lead::kNone, "its type is \"{type}\", not \"{expected}\"<: that is the reply to \"{answers}\">"},
    {"reply-no-object", Lead::kNone, "it is {found}, not an object"},
    {"type-of-request", Lead::kNone, "its type is \"{type}\", not \"{expected}\": that is a request type"},
    {"unasked-key", Lead::kNone, "it has key {key}, which was not requested"},
    {"wrong-field", Lead::kNone, "its \"{field}\" should be {wanted}, but is {found}"},
    {"wrong-part", Lead::kNone, "its \"{field}\" should be {wanted}, but contains {part}"},
    {"wrong-read", Lead::kNone, "the value read should be {wanted}, but is {found}"},
    {"is-boolean", Lead::kNone, "a boolean"},
    {"is-integer", Lead::kNone, "an integer"},
    {"is-list", Lead::kNone, "a list"},
    {"is-list-or-null", Lead::kNone, "a list or null"},
    {"is-null", Lead::kNone, "null"},
    {"is-number", Lead::kNone, "a number"},
    {"is-object", Lead::kNone, "an object"},
    {"is-offset", Lead::kNone, "an offset (a 64-bit integer)"},
    {"is-string", Lead::kNone, "a string"},
    {"is-written-or-null", Lead::kNone, "a value that was written, or null"},

    // Valid replies that deserve a warning.
    {"not-supported", Lead::kName,
     "does not support {request} (error 10), so gyre no longer sends or checks that operation"},
    {"null-list", Lead::kName,
     "replied to {request} with \"{field}\" null, which gyre treats as an empty list. Go encodes a nil slice as null. "
     "Use make(\\[]any, 0) to get \\[].\n  received: {received}"},
    {"rounded-echo", Lead::kName, "replied to {request} with \"{field}\" {number}, but {sent} was sent: " FLOAT64},
    {"rounded-field", Lead::kName, "replied to {request} with \"{field}\" {number}, a float64 beyond 2^53: " FLOAT64},
    {"rounded-part", Lead::kName,
     "replied to {request} with \"{field}\" that contains {number}, a float64 beyond 2^53: " FLOAT64},

    // Node exits, and nodes that were stuck at the end of the run.
    {"busy-loop", Lead::kName,
     "polled for input {polls} times in a busy loop, which slows down the run.\n"
     "Block instead: read without O_NONBLOCK, or poll with a timeout."},
    {"check-unfinished", Lead::kName,
     "stopped the faults for a final check, and [was still running] {limit_ns} after the time limit.\n"
     "Make it exit when it is done, ask for a shorter quiet period, or raise --rpc-timeout to wait longer."},
    {"client-ended", Lead::kName, "[{exited}]{at}. A client must exit with status 0." LAST_LINES},
    {"client-failed", Lead::kName, "[failed:] {headline}\nIt {exited}{at}." LAST_LINES},
    {"client-unfinished", Lead::kName,
     "[was still running] {limit_ns} after the workload had finished, so its result is unknown.\n"
     "Make it exit when it is done, or raise --rpc-timeout to wait longer."},
    {"ended", Lead::kName, "[{exited}]{at}. A node must keep running until the test ends." LAST_LINES},
    {"ended-by-disk", Lead::kName, "[{exited}]{at} after a disk fault. It restarts when the fault ends." LAST_LINES},
    {"docker-difference", Lead::kNone, "gyre's Docker engine differs from Docker. {why}"},
    {"docker-refusal", Lead::kNone, "gyre's Docker engine refused a request of the test. {why}"},
    {"ended-with-child", Lead::kName,
     "[{exited}]{at} after a fault of a child process. It restarts when the fault ends." LAST_LINES},
    {"date", Lead::kNone,
     "The test fails at the date that gyre chose, and passes at today's. Set --date now, or a fixed date."},
    {"no-tests", Lead::kNone, "The test runner ran no test, so nothing was checked. Check the command's filter."},
    {"more-findings", Lead::kName,
     "has {count} findings of kind {kind}. The first {listed} are listed here, and the journal has all of them."},
    {"expected-exit", Lead::kName, "[{exited}]{at}, as --expected-exit allows. It restarts." LAST_LINES},
    {"restarted-by-policy", Lead::kName, "[{exited}]{at} after a fault. Its restart policy restarts it." LAST_LINES},
    {"service-ended", Lead::kName, "[{exited}]{at}: {error}" LAST_LINES},
    {"unread-line", Lead::kName, "has not read stdin since {read_ns}, and 1 line is unread"},
    {"unread-lines", Lead::kName, "has not read stdin since {read_ns}, and {lines} lines are unread"},

    // Commands that hang.
    {"deadlock", Lead::kName, "[is deadlocked]: every thread is blocked, and no timer is pending.{threads}"},
    {"time-limit", Lead::kName,
     "[did not finish] within {now_ns} of virtual time. To allow more, raise --time-limit.{threads}"},
    {"timed-computation", Lead::kNode,
     "computed for longer than --step-wall-limit, so gyre advanced its clock in real time. A computation takes no "
     "virtual time. If the program times its work, as when it calibrates a password hash, configure a fixed amount"},
    {"more-threads", Lead::kNone, "\nand {count} more threads"},
    {"thread-runs", Lead::kNone, "\nthread {thread} ({name}) is running" SOURCE_LINE},
    {"thread-waits", Lead::kNone, "\nthread {thread} ({name}) is blocked in {call}" SOURCE_LINE},

    // Restarts and membership changes.
    {"silent-after-restart", Lead::kName,
     "did not reply to {request} within {limit_ns} of virtual time after its restart. It must reply with {expected}, "
     "with in_reply_to set to the request's msg_id."},
    {"stays", Lead::kName,
     "does not support leaving the cluster, so it remains a member: {received}\n"
     "--nemesis member needs a program that supports membership changes."},
    {"wrong-after-restart", Lead::kName,
     "replied to {request} with {received} after its restart. It must reply with {expected}."},

    // The recovery check.
    {"never-recovers", Lead::kNone,
     "the system [did not recover] from the faults: {f} still fails {seconds} s after they ended, with: {error}\n"
     "All {attempts} attempts after the run failed.\n"
     "The last {f} that worked began at {served_ns}. The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"node-never-recovers", Lead::kName,
     "[did not recover] from the faults: {f} still fails there {seconds} s after they ended, with: {error}\n"
     "All {attempts} attempts after the run failed at this node.\n"
     "Its last {f} that worked began at {served_ns}. The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"stops-answering", Lead::kNone,
     "{f} [stopped working]< at {only_at}>< for client {client}>, and now fails with: {error}\n"
     "The last one that worked began at {served_ns}. All {attempts} attempts in the {seconds} s after the run "
     "failed." RECOVERY_LIMIT},
    {"never-answers", Lead::kNone,
     "{f} [never worked]< at {only_at}>, and fails with: {error}\n"
     "All {attempts} attempts after the run failed too." RECOVERY_LIMIT},
    {"keeps-failing", Lead::kNone,
     "{f} [still fails]< at {only_at}>< for client {client}> after {seconds} s without faults, with: {error}\n"
     "gyre cannot tell whether that is correct. In a workload program, return a correct refusal as a result, which "
     "its checks then see." RECOVERY_LIMIT},
    {"stays-slow", Lead::kNone,
     "{f} [is still slow] after {seconds} s without faults: it works, but took {took_ns}\n"
     "gyre cannot tell whether that is correct. If it is, raise --rpc-timeout."},
    {"ignores-request", Lead::kName,
     "has [not responded] to a request {seconds} s after the load ended." RECOVERY_LIMIT},
    {"test-hangs", Lead::kNone, "the test [did not finish]." RECOVERY_LIMIT},
    {"storm-grows", Lead::kNone, "gyre ended the run, because these messages keep multiplying." STORM_LIMIT},
    {"storm-times-out", Lead::kNone, "gyre ended the run, because {f} has timed out." STORM_LIMIT},
    {"test-never-passes", Lead::kNone,
     "the test passed before the faults, but [still fails] {seconds} s after they ended: {error}\n"
     "Its last passing run began at {served_ns}. The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"client-never-recovers", Lead::kNone,
     "Client {client} [did not recover] from the faults: its operations still fail {seconds} s after they ended, with: "
     "{error}\nOther clients work. All {attempts} attempts of this client after the run failed.\n"
     "The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"crash-loop", Lead::kName,
     "[still exits after each restart] {seconds} s after the faults ended.\n"
     "The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"never-healthy-again", Lead::kName,
     "[still fails its health check] {seconds} s after the faults ended.<\nThe check printed: {output}>\n"
     "The last fault ended at {healed_ns}." RECOVERY_LIMIT},
    {"turns-unhealthy", Lead::kName,
     "[fails its health check] for {seconds} s.<\nThe check printed: {output}>" RECOVERY_LIMIT},
    {"last-log-lines", Lead::kNone, "<Earlier, {death}\n>The last log lines of {node}:{lines}"},

    // The causes of an outage.
    {"thread-died", Lead::kNone, "a thread of {node} [died]" CODE_PLACE ": {error} (logged at {logged_ns})"},
    {"logged-error", Lead::kNone, "{node} [logged an error]" CODE_PLACE ": {error} (first at {logged_ns})"},
    {"deadlocked", Lead::kNone, "{node} [is deadlocked]" CODE_PLACE "{stacks}"},
    {"lock-never-released", Lead::kNone, "{node} [waits for a lock] that is never released," CODE_PLACE "{stacks}"},
    {"endless-loop", Lead::kNone, "{node} [is in an endless loop]" CODE_PLACE "{stacks}"},
    {"requests-pile-up", Lead::kNone, "each request to {node} [stays blocked]" CODE_PLACE "{stacks}"},
    {"stopped-reading", Lead::kNone,
     "{node} [has not read stdin] since {read_ns}<, because its reader is at {place}><, in {function}>{stacks}"},
    {"stopped-accepting", Lead::kNone, "{node} [does not accept] its waiting connections ({connections}){stacks}"},
    {"stopped-responding", Lead::kNone, "{node} [has not responded] to its last {connections} requests{stacks}"},
    {"endless-traffic", Lead::kNone,
     "\"{name}\" [repeats without end] since {since_ns}, in a cycle of {per_second} messages per second{hops}"},
    {"hop", Lead::kNone, "\n  {src} sends \"{name}\" to {dest}"},
    {"stack-awaits-lock", Lead::kNone, STACK_OF_THREAD " waits for a lock< that {holder} holds><: {stack}>"},
    {"stack-runs", Lead::kNone, STACK_OF_THREAD " runs<: {stack}>"},
    {"stack-spins", Lead::kNone, STACK_OF_THREAD " spins<: {stack}>"},
    {"stack-waits", Lead::kNone, STACK_OF_THREAD " waits<: {stack}>"},

    // Warnings, which leave a run valid.
    {"failed-again", Lead::kNone,
     "the system recovered at {recovered_ns}, but failed again from {failed_ns} on without a new fault: {error}"},
    {"reconnect-loop", Lead::kName,
     "reconnected to {server} in a tight loop: {attempts} refused attempts within {length_ns}, from {since_ns} on"},
    {"silent-node", Lead::kName, "gave no definite answer to its last {attempts} operations, while other nodes did"},
    {"slow-convergence", Lead::kNone,
     "the final check failed at first, and passed {seconds} s after the load and the faults had ended"},

    // Assertions.
    {"assertion-false", Lead::kName, "failed the assertion \"{message}\"<: {details}>< ({place})>"},
    {"assertion-no-json", Lead::kName, UNREADABLE "{error}: {line}"},
    {"assertion-reached", Lead::kName, "reached \"{message}\", which must never be reached<: {details}>< ({place})>"},
    {"assertion-without-condition", Lead::kName, UNREADABLE "its condition is neither true nor false: {line}"},
    {"assertion-without-message", Lead::kName, UNREADABLE "it has no message: {line}"},
    {"assertion-without-type", Lead::kName,
     UNREADABLE "its assert_type is not always, sometimes or reachability: {line}"},
    {"data-race", Lead::kNode, "has a data race, which its race detector reported"},
    {"sanitizer", Lead::kName, "has a bug at {source}: {defect} ({tool})"},
    {"sanitizer-without-line", Lead::kName, "has a bug: {defect} ({tool}). To see the line, compile with -g"},

    // Limits, denied system calls and sources of nondeterminism.
    {"still-spinning", Lead::kNode,
     "was still computing in {thread} when the run ended, without any system call. Is it in an infinite loop?"},
    {"counting-loop", Lead::kNode,
     "counts iterations while it spins on memory that another thread changes, so real time decided when the other "
     "thread ran"},
    {"crash", Lead::kNode, "was crashed by gyre just before calling {call} at {now_ns}"},
    {"start-crash", Lead::kName, "{fault} before file change {change} of its first start, and started again"},
    {"disk-error", Lead::kNode, "got {error} from {call} of {file} (an injected disk fault)"},
    {"foreign-address", Lead::kNode,
     "tried to bind to {address} and got EADDRNOTAVAIL: the address does not belong to this node"},
    {"futex-operation", Lead::kNode, "used the unsupported futex operation {operation}, which failed with ENOSYS"},
    {"leak", Lead::kNode, "{finding} (<{place}, >virtual time {now_ns})"},
    {"let-out", Lead::kNode, "was allowed to {deed} outside the simulation (--allow-network)"},
    {"limit-memory", Lead::kNode,
     "hit the memory limit of {limit_mib} MiB per process, and an allocation failed (--max-memory)"},
    {"limit-threads", Lead::kNode,
     "hit the limit of {threads} threads and processes, so creating more fails with EAGAIN"},
    {"log-limit", Lead::kNode,
     "wrote more than {limit_mib} MiB to stderr in one step (--max-output), so gyre discarded the next {dropped} "
     "bytes"},
    {"long-computation", Lead::kNode,
     "computed for longer than --step-wall-limit while a timeout was pending, so real time decided that the timeout "
     "came first"},
    {"many-unsynced-files", Lead::kNode,
     "has more unsynced files than gyre can keep open, so a power failure does not affect all of them. Raise `ulimit "
     "-n`"},
    {"moved-streams", Lead::kNode, "moved its stdout or stderr, so gyre could not monitor later writes"},
    {"no-disk", Lead::kNode,
     "has no private disk because this machine does not allow namespaces (see gyre doctor). Disk faults and power "
     "failures do not affect its files"},
    {"no-ids", Lead::kNode,
     "tried to use another user or group id, which this machine does not allow: see \"subordinate ids\" in gyre "
     "doctor"},
    {"no-loopback", Lead::kNode,
     "uses sockets, but gyre cannot wait for their packets because gyre has no loopback interface"},
    {"no-network", Lead::kNode,
     "tried to {deed} {address}, but this machine cannot simulate that traffic: see \"tap device\" in gyre doctor"},
    {"not-on-disk", Lead::kNode,
     "modified {path}, which is not on its simulated disk, so disk faults and power failures do not affect it. Write "
     "under the working directory, or add --files ."},
    {"output-limit", Lead::kNode,
     "wrote more than {limit_mib} MiB to stdout in one step (--max-output) and was killed. Write only messages to "
     "stdout, and logs to stderr"},
    {"outside", Lead::kNode,
     "tried to {deed} {address} and got EACCES: the address is outside the simulation. To allow this, use "
     "--allow-network"},
    {"own-descriptors", Lead::kNode,
     "has a thread with a private file descriptor table, which gyre may confuse with that of the process"},
    {"partial-line", Lead::kNode,
     "exited in the middle of a line: {line}\n"
     "The line was not sent. End each message with a newline, and flush stdout."},
    {"raw-socket", Lead::kNode,
     "tried to create a raw socket and got EPERM: raw packets contain random numbers from the kernel"},
    {"read-only-file", Lead::kNode,
     "could not change {path}: without namespaces, your real files are read-only. Allow namespaces (see gyre doctor)"},
    {"read-only-project", Lead::kNode,
     "could not change {path}: without namespaces, your real files are read-only. Add --files . to give each node a "
     "copy"},
    {"link-across-views", Lead::kName,
     "got EXDEV for a hard link or an exchange of {path} and {target}: the private view of the project is a separate "
     "file system. Keep both files in the project"},
    {"link-to-real-file", Lead::kName,
     "made a hard link to a file of the project. In the private view, the two names may not share locks or a later "
     "chmod"},
    {"write-to-hard-link", Lead::kName,
     "wrote to {path}, which has several hard links. In the private view of the project, the other names keep the old "
     "content. Use a symbolic link"},
    {"rename-in-use", Lead::kName,
     "renamed {path} while it was in use or had a hard link, which can fail with EXDEV in the private view of the "
     "project. Close it first"},
    {"real-file-times", Lead::kNode, "read file timestamps that gyre could not virtualize: {error}"},
    {"refused-call", Lead::kNode, "called {call} and got EPERM: this system call would escape the node's sandbox"},
    {"revealing-file", Lead::kNode, "opened {path}, which exposes the state of the host machine"},
    {"shared-port", Lead::kNode,
     "shares a port between sockets, so the kernel chooses which socket receives the traffic"},
    {"socket-family", Lead::kNode,
     "tried to create a socket of address family {family} and got EAFNOSUPPORT: it would escape the node's sandbox"},
    {"still-running", Lead::kNodeSays, "{thread} was still running when a signal stopped the run"},
    {"stuck", Lead::kNodeSays,
     "{thread} was still running after {limit_ns} of wall time in one step, at virtual time {now_ns}. Is it in an "
     "infinite loop< at {place}>? To allow more time, raise --step-wall-limit.<\nIts clock advanced by only "
     "{advance_ns} in that "
     "step, because a computation takes no virtual time. If the program times its work, as when it calibrates a "
     "password hash, configure a fixed amount.>"},
    {"surroundings", Lead::kNode, "{loss}"},
    {"terminal", Lead::kNode,
     "used the terminal {path} in a way that gyre cannot control, so the kernel delivered its data with "
     "nondeterministic timing"},
    {"unreplaced-code", Lead::kNode,
     "generated code in {memory} with nondeterministic instructions that gyre could not patch"},
    {"unreplaced-file", Lead::kNode, "opened {path}, whose contents gyre could not virtualize"},
    {"unreplaced-instruction", Lead::kNode,
     "uses {file}, which has a nondeterministic instruction that gyre could not patch"},
    {"unsearched-code", Lead::kNode,
     "generated code in {memory} that gyre could not scan for nondeterministic instructions"},
    {"unseen-code", Lead::kNode,
     "wrote {instruction}< and {more} more> into executable memory ({memory}, {address}) without a system call that "
     "gyre could intercept. If that code ran, it read state of the host machine"},
    {"untraced-process", Lead::kNode, "tried to create a namespace or an untraced process and got EPERM"},

    // Data lost to disk faults and power failures.
    {"flipped-bit", Lead::kNone, "bit {bit} of byte {byte} of {file} was flipped on the disk of {node}"},
    {"no-file-to-damage", Lead::kName, "has no file {file} with any content, so the disk fault had no effect"},
    {"truncated", Lead::kNone, "{file} was truncated from {size} to {left} bytes on the disk of {node}"},
    {"power", Lead::kName, "lost {lost}"},
    {"no-process", Lead::kName, "had no such child process{at}, so the process fault had no effect."},
    {"process-killed", Lead::kName, "lost its child process {command} (pid {pid}) to SIGKILL{at}."},
    {"process-paused", Lead::kName, "had its child process {command} (pid {pid}) paused by SIGSTOP{at}."},
    {"lost-all-writes", Lead::kNone, "all {lost} unsynced writes to " LOST_FROM},
    {"lost-creation", Lead::kNone, "the creation of {path}"},
    {"lost-exchange", Lead::kNone, "the exchange of {from} and {to}"},
    {"lost-in-files", Lead::kNone, "unsynced writes to {count} more files"},
    {"lost-last-write", Lead::kNone, "the last of {pending} unsynced writes to " LOST_FROM},
    {"lost-last-writes", Lead::kNone, "the last {lost} of {pending} unsynced writes to " LOST_FROM},
    {"lost-names", Lead::kNone, "{count} earlier directory changes"},
    {"lost-only-write", Lead::kNone, "the only unsynced write to " LOST_FROM},
    {"lost-removal", Lead::kNone, "the removal of {path}"},
    {"lost-renaming", Lead::kNone, "the rename of {from} to {to}"},
    {"lost-some-writes", Lead::kNone, "{lost} of {pending} unsynced writes to " LOST_FROM},

    // Setup failures. Nodes are grouped if their sentences are equal up to the |.
    {"answer-no-message", Lead::kName, "did not reply to {request}. It |{wrote}"},
    {"answer-to-another", Lead::kName,
     "replied to {request} with |{received}, whose in_reply_to belongs to another request.\n" SET_IN_REPLY_TO},
    {"answer-to-nothing", Lead::kName,
     "replied to {request} with |{received}, which has no in_reply_to.\n" SET_IN_REPLY_TO},
    {"answer-to-string", Lead::kName,
     "replied to {request} with |{received}, whose in_reply_to is a string.\n" SET_IN_REPLY_TO},
    {"answer-without-newline", Lead::kName,
     "replied to {request} without a final newline, so the reply was not sent: |{line}\n"
     "End each message with a newline, and flush stdout."},
    {"container-ended", Lead::kName, "{exited} before becoming ready."},
    {"container-late", Lead::kName,
     "was not ready within {limit_ns} of virtual time. It did not become healthy, or did not complete although other "
     "services wait for that. Raise --init-timeout if it needs longer."},
    {"container-unready", Lead::kName, "did not become ready: |{why}"},
    {"ended-early", Lead::kName, "{exited} before replying to {request}."},
    {"ended-without-reading", Lead::kName,
     "{exited} before replying to {request}. Does it read stdin in a loop?\n"
     "If you use a node library, start its loop at the end of your program: {run}."},
    {"no-answer", Lead::kName,
     "did not reply to {request} within {limit_ns} of virtual time. It must reply with {expected}, with in_reply_to "
     "set to the request's msg_id."},
    {"no-answer-in-sleep", Lead::kName,
     "did not reply to {request} within {limit_ns} of virtual time. It was still sleeping."},
    {"wrong-answer", Lead::kName, "replied to {request} with |{received}. It must reply with {expected}."},
    {"wrote-nothing", Lead::kName,
     "read init and [wrote nothing]. Is the reply still in a buffer?\nFlush stdout after each line: {flush}."},

    // Other reasons why a run ended early.
    {"server-not-listening", Lead::kName,
     "did not listen on a TCP port within {limit_ns} of virtual time. It must bind to 0.0.0.0 or to its own name, not "
     "to localhost. Raise --init-timeout if it needs longer."},
    {"setup-failed", Lead::kNone, ""},  // a sentence for each of its failures
    {"asked-to-end", Lead::kNone, "gyre received a signal. The results up to that point are kept"},
    {"livelock", Lead::kNone,
     "{events} events occurred{at} without virtual time advancing. " BUSIEST
     ". Give messages a delay (--jitter, --latency)."},
    {"message-limit", Lead::kNone,
     "the run reached its limit of {sent} messages{at}. " BUSIEST
     ". Look for messages that trigger each other in an endless loop, or raise --max-messages."},
    {"message-loop", Lead::kNone,
     "messages keep multiplying, and {sent} have been sent. " BUSIEST
     ". They seem to trigger each other in an endless loop. Does a node forward a message that it has already seen? To "
     "let the run continue, raise --max-messages."},
    {"storm", Lead::kNone,
     "the run is already invalid, and its messages keep triggering each other. " BUSIEST
     " of {sent}. Look for a node that sends several messages for each one it receives."},
    {"until", Lead::kNone, "it reached the requested stop time of {until_ns}"},
    {"work-limit", Lead::kNone,
     "the run used up its budget of work. {work}. Look for an endless loop there. If this work is intended, raise "
     "--max-messages."},
    {"work-limit-of-command", Lead::kNone,
     "the run used up its budget of work. {work}. Look for an endless loop there. If this work is intended, raise "
     "--time-limit."},
    // A sentence that is already complete.
    {"text", Lead::kNone, "{text}"},
};

}  // namespace

absl::Span<const Sentence> Sentences() { return kSentences; }

const Sentence* FindSentence(std::string_view what) {
  const auto found = std::find_if(std::begin(kSentences), std::end(kSentences),
                                  [&](const Sentence& sentence) { return sentence.what == what; });
  return found == std::end(kSentences) ? nullptr : found;
}

}  // namespace gyre
