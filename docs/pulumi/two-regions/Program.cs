return await Pulumi.Deployment.RunAsync(() => Orders.TwoRegions.Create());
