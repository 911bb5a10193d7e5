// Asks the test runners of a user's command for reports, and collects them. One thread: the tracer.
#pragma once

#include <string>
#include <vector>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// GoogleTest has no telling program name, so it is asked through an environment variable.
void AddReportVariable(const NodeSpec& spec, Program* program);
// REQUIRES: the thread has not run since its exec.
void RequestTestReport(NodeState& node, Thread& thread);
// The file may be a JUnit report. It is not read if gyre has its own report of the same tests.
void NoteWrittenXml(NodeState& node, const Process& process, const std::string& path);

// The contents of the reports, in the order of their paths. REQUIRES: the node's files still exist.
std::vector<std::string> ReadTestReports(const NodeState& node);

}  // namespace gyre
