// The virtual CPU model, which is the same on every machine of an architecture. Any thread.
#pragma once

#include <elf.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/host/arch/instructions.h"

namespace gyre {

struct VirtualCpu {
  uint32_t index = 0;  // of the core that the thread runs on
  uint32_t count = 1;
  bool is_native = false;  // report this machine's model and features
};

// /proc/cpuinfo of a node with this many CPUs.
std::string CpuInfo(uint32_t processors);
// Changes an entry of a program's auxiliary vector that would reveal the real model. Returns false for other entries.
bool HideProcessor(Elf64_auxv_t* entry);
// Emulates the instruction at which the thread has stopped. REQUIRES: AsksForModel(site.kind).
void AnswerModelQuery(const TrapSite& site, const VirtualCpu& cpu, Registers* regs);

// Whether a program can query the model without the kernel.
bool HasModelInstructions();

// This machine's CPU, for people.
std::string RealCpuName();
// Whether this machine has every feature of the virtual model. Programs are not told of a missing feature.
bool HasVirtualCpuFeatures();

}  // namespace gyre
