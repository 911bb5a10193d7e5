#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "tools/cli/command.h"
#include "tools/cli/doctor.h"


namespace gyre {

std::string FormatCapabilities(const std::vector<Capability>& capabilities) {
  std::string text;
  size_t missing = 0;
  for (const Capability& each : capabilities) {
    absl::StrAppendFormat(&text, "  %-3s %-24s %s\n", each.available ? "yes" : "NO", each.name,
                          EscapeForTerminal(each.detail));
    if (each.available) continue;
    ++missing;
    const std::string indent = absl::StrFormat("      %-24s ", "");
    if (!each.loss.empty()) text += Hanging(indent, "lost: " + EscapeForTerminal(each.loss)) + "\n";
    if (!each.remedy.empty()) text += Hanging(indent, "fix: " + EscapeForTerminal(each.remedy)) + "\n";
  }
  if (missing > 0) {
    text +=
        "\nIn a container, gyre needs these options of docker run:\n"
        "  --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_PTRACE \\\n"
        "  --device /dev/net/tun --security-opt apparmor=unconfined \\\n"
        "  --security-opt seccomp=unconfined --security-opt systempaths=unconfined\n";
  }
  text += Concat("\n", missing == 0 ? "This machine has everything that gyre uses.\n"
                                    : Concat("This machine lacks ", missing, " of ", capabilities.size(),
                                             " features that gyre uses; see above.\n"));
  return text;
}

namespace {

ExitStatus Doctor(CommandLine<NoOptions>&, const Console& console) {
  console.Print(FormatCapabilities(ProbeCapabilities()));
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kDoctorCommand(
    {.name = "doctor",
     .summary = "Check whether this machine has everything that gyre needs",
     .about = "Checks everything that gyre needs from the machine. For each missing feature it prints the "
              "consequence and the fix."},
    Doctor);

}  // namespace
}  // namespace gyre
