// These tests often wait, so more classes run at once than a small machine has cores.
[assembly: Xunit.v3.Parallelization(MaxThreads = 6)]
