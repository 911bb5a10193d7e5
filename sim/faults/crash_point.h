// Where a fault strikes that ends nodes: at its instant, or within a step, before the n-th change or sync of a file
// that a node makes from then on, in {"changes": n}. Plain values, any thread.
#pragma once

#include <string>

#include "sim/faults/nemesis.h"

namespace gyre {

// Adds a crash point, if the options ask for it.
void DrawCrashPoint(const NemesisOptions& options, Draw& draw, Fault* fault);
// The node crashes when it next reaches that site (CrashSites).
void SetCrashSite(const std::string& site, Fault* fault);
uint64_t CrashPointOf(const Fault& fault);  // 0: none
Crash CrashOf(const Fault& fault);
std::string ProblemWithCrashPoint(const Fault& fault);
// "n1 n2, each before its change 3 of files"
std::string CrashInWords(const Fault& fault);

// What such faults do with the disks of nodes.
DiskUse DiskUseOf(const std::vector<Fault>& faults);

}  // namespace gyre
