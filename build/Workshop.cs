using Quorum.Workshop;

// For people who work on Quorum. The template leaves this file out.
partial class Build : ITest, ITestContainers, IRehearse, IBench, IPack;
