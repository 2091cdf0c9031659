using Quorum.Base.Clients.Registry;
using Quorum.Base.Running;

namespace Quorum.Features.Images;

/// <summary>Shares the planned, built and pushed images between the commands of a run.</summary>
internal static class ImageExtensions
{
    extension(StageContext context)
    {
        public DeployedImages DeployedImages => new(context.Aws.Ecs, context.Aws.Ssm, context.Settings);

        /// <summary>The folder of the Elasticsearch image. A run reads and checks it only once.</summary>
        /// <exception cref="StageException">The folder's content is invalid.</exception>
        public ImageSource ImageSource => context.GetOrCreate(() => PlannedImage.ReadSource(context.Settings));
    }

    extension(CommandRun run)
    {
        /// <summary>
        /// The Elasticsearch image to build. All stages share this object, so the image's source folder is read only once.
        /// </summary>
        public PlannedImage Image => run.Results.Image ??= new(run.Context);
    }

    extension(RunResults results)
    {
        public PlannedImage? Image
        {
            get => results.Of<PlannedImage>();
            set => results.Store(value);
        }

        public BuiltImage? Built
        {
            get => results.Of<BuiltImage>();
            set => results.Store(value);
        }

        public PushedImage? Pushed
        {
            get => results.Of<PushedImage>();
            set => results.Store(value);
        }

        public RolledBackImage? RolledBack
        {
            get => results.Of<RolledBackImage>();
            set => results.Store(value);
        }
    }
}

/// <summary>The image that a rollback restored. While the rollback is in effect, the nodes keep it even if a new image is pushed.</summary>
internal sealed record RolledBackImage(PushedImage Image, string Version);
