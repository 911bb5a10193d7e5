// What guests ask of the processor itself.
#pragma once

#include <sched.h>
#include <signal.h>
#include <sys/stat.h>

inline void UndefinedInstruction() { asm volatile("udf #0"); }
// No instruction makes this signal.
inline void DivideByZero() { raise(SIGFPE); }
inline void Breakpoint() { asm volatile("brk #0"); }

// No counter reports the processor that the thread is on.
inline unsigned ProcessorOfCounter() { return static_cast<unsigned>(sched_getcpu()); }

inline long OldStat(const char* path, struct stat* status) { return stat(path, status); }  // There is no other.
